package dev.balsa.proxy.acl;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.internal.InternalCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** The change that an ACL command would make, before the cluster has committed it. Immutable. */
public sealed interface Plan {
    /** @param line the error, with its code but without the leading minus */
    record Refused(String line) implements Plan {}

    /**
     * @param expected the version on which the change is based; if the version has changed, a new plan is needed
     * @param rules by user name, empty for users to delete; at version 0 it contains all users
     * @param deleted the number of users that the change deletes
     */
    record Change(long expected, SortedMap<String, String> rules, int deleted) implements Plan {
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
