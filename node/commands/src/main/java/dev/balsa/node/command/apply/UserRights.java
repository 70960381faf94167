package dev.balsa.node.command.apply;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.command.series.LabelSearch;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.acl.IndexAccess;
import dev.balsa.proto.acl.SortAccess;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.KeySpec;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses and caches the ACL permissions of the users that scripts run as, keyed by the rule text sent with the command.
 * Owned by one thread.
 */
public final class UserRights {
    private static final CommandIndex INDEX =
            new CommandIndex(Commands.TABLE.all().stream().map(Command::spec).toList());
    /** The same commands, except that DELEX reads its key, as its conditions do below cluster version 3. */
    private static final CommandIndex READING_DELEX = new CommandIndex(Commands.TABLE.all().stream()
            .map(Command::spec)
            .map(spec -> spec.name().equals("delex") ? reading(spec) : spec)
            .toList());

    private static final int KEPT_MAX = 64;

    /** Listener for ACL denials. */
    public interface Listener {
        void denied(Denial.Reason reason, String object, String user);
    }

    private final Listener listener;

    private final LinkedHashMap<Key, Scripting.Rights> known = new LinkedHashMap<>();

    private record Key(String user, String rights) {}

    public UserRights() {
        this((reason, object, user) -> {});
    }

    public UserRights(Listener listener) {
        this.listener = listener;
    }

    /**
     * Returns the permissions that a frontend serialized with {@link User#rights}. Malformed text grants no
     * permissions.
     */
    public Scripting.Rights of(String user, String rights) {
        Key key = new Key(user, rights);
        Scripting.Rights checked = known.get(key);
        if (checked == null) {
            checked = new Checked(User.ofRights(user, rights, INDEX), listener);
            known.put(key, checked);
            if (known.size() > KEPT_MAX) {
                known.pollFirstEntry();
            }
        }
        return checked;
    }

    private static CommandSpec reading(CommandSpec spec) {
        KeySpec key = spec.keySpecs().getFirst();
        return new CommandSpec(
                spec.name(),
                spec.arity(),
                spec.flagBits(),
                spec.firstKey(),
                spec.lastKey(),
                spec.keyStep(),
                List.of(new KeySpec("RW ACCESS DELETE", null, key.begin(), key.find())),
                spec.categories(),
                spec.subcommands(),
                spec.doc(),
                spec.tips());
    }

    private static @Nullable CommandEntry find(Args args, ClusterVersion version) {
        return (version.supports(Feature.REDIS_8) || args.count() == 2 ? INDEX : READING_DELEX).find(args);
    }

    private record Checked(User user, Listener listener) implements Scripting.Rights {
        private @Nullable Denial check(CommandEntry entry, Args args, int database, ClusterVersion version) {
            // An earlier release cannot parse the rules for databases, and then grants no permissions.
            User known = !version.supports(Feature.DATABASE_ACCESS) && user.limitsDatabases()
                    ? User.ofRights(user.name(), "-@all", INDEX)
                    : user;
            return known.check(entry, args, database, version.supports(Feature.EXACT_ACCESS));
        }

        @Override
        public boolean allows(Args args, int database, ClusterVersion version) {
            CommandEntry entry = find(args, version);
            return entry == null || check(entry, args, database, version) == null;
        }

        @Override
        public @Nullable String denied(Args args, int database, ClusterVersion version) {
            CommandEntry entry = find(args, version);
            Denial denial = entry == null ? null : check(entry, args, database, version);
            if (entry == null || denial == null) {
                return null;
            }
            listener.denied(denial.reason(), denial.object(entry, args), user.name());
            return denial.message(user.name(), entry.name());
        }

        @Override
        public @Nullable String problem(Args args, int database, ReplicaState state, ClusterVersion version) {
            CommandEntry entry = INDEX.find(args);
            if (entry == null) {
                return null;
            }
            boolean exact = version.supports(Feature.EXACT_ACCESS);
            if (IndexAccess.dependsOnLabels(user, entry, args, database)) {
                return LabelSearch.denied(
                        args,
                        state.keyspace().database(database),
                        IndexAccess.readableKeys(user, entry, args, database));
            }
            if (IndexAccess.dependsOnIndex(user, entry, args)) {
                return exact
                                && IndexAccess.allows(
                                        user,
                                        entry,
                                        args,
                                        state.indexes().catalog().prefixesUsedBy(args))
                        ? null
                        : IndexAccess.DENIED;
            }
            return SortAccess.denied(user, entry, args, database, exact);
        }
    }
}
