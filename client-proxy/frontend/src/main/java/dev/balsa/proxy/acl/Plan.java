package dev.balsa.proxy.acl;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.internal.InternalCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The change that an ACL command would make, before the cluster has committed it. Immutable. */
public sealed interface Plan {
    /** @param line the error, with its code but without the leading minus */
    record Refused(String line) implements Plan {}

    /**
     * @param expected the version on which the change is based; if the version has changed, a new plan is needed
     * @param rules by user name, empty for users to delete; at version 0 it contains all users
     */
    record Change(long expected, SortedMap<String, String> rules) implements Plan {
        /** The first change includes every user, because the cluster has none yet. */
        public static Change of(Definition now, Map<String, String> changes) {
            SortedMap<String, String> rules = new TreeMap<>(now.version() == 0 ? now.rules() : Map.of());
            rules.putAll(changes);
            return new Change(now.version(), rules);
        }

        /** Returns the number of users that the change deletes. */
        public long deleted() {
            return rules.values().stream().filter(String::isEmpty).count();
        }

        /** Returns the command for the metadata group. */
        public List<byte[]> command() {
            List<String> words = new ArrayList<>();
            rules.forEach((name, text) -> {
                words.add(name);
                words.add(text);
            });
            InternalCommand name = rules.values().stream().anyMatch(User::hasDatabaseRule)
                    ? InternalCommand.SET_DATABASE_USERS
                    : InternalCommand.SET_USERS;
            return name.words(expected, words);
        }
    }
}
