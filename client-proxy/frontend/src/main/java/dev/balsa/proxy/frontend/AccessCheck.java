package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.acl.Denial.Reason;
import dev.balsa.proto.acl.SortAccess;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.backend.StreamRead;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Checks a request against the ACL permissions of its user. Stateless; runs on the connection's event loop. */
public final class AccessCheck {
    private static final Args MONITOR = Args.of("MONITOR");
    /** These settings copy all keys to another place, decide who can read the copies, or delete them. */
    private static final Set<String> BACKUP_SETTINGS =
            Set.of("backup-to", "backup-key-file", "backup-retention", "backup-for");

    private static final List<Args> READ_AND_DELETE = List.of(Args.of("GET", "key"), Args.of("DEL", "key"));

    private AccessCheck() {}

    /**
     * Returns null if the request is allowed. Otherwise records the denial in ACL LOG and returns the error without its
     * leading minus.
     *
     * @param database the one that is selected when the request runs
     */
    public static @Nullable String denied(Client client, CommandEntry entry, Args args, int database) {
        User user = client.session().account().user();
        return user.unrestricted() ? null : deniedTo(user, client, entry, args, database);
    }

    private static @Nullable String deniedTo(User user, Client client, CommandEntry entry, Args args, int database) {
        Denial denial = check(user, entry, args, database);
        if (denial != null) {
            note(client, denial, entry, args, client.session().isInTransaction());
            return "NOPERM " + denial.message(user.name(), entry.name());
        }
        return deniedByArguments(user, client, entry, args, database);
    }

    /** Checks the commands and the key patterns among the arguments of an allowed command. */
    private static @Nullable String deniedByArguments(
            User user, Client client, CommandEntry entry, Args args, int database) {
        if (InternalCommand.AT.is(entry.name())) {
            Args inner = GroupEnvelope.inner(args);
            CommandEntry there = client.frontend().commands().find(inner);
            // A nested BALSA AT is rejected by its handler.
            return there == null || there.name().equals(entry.name())
                    ? null
                    : deniedTo(user, client, there, inner, database);
        }
        if (entry.name().equals("config|set") && changesBackups(args) && !readsAndDeletesEveryKey(user, client)) {
            return "NOPERM User " + user.name() + " may not read and delete every key, but this setting can copy or"
                    + " delete all data. Grant it ~* +get +del";
        }
        return SortAccess.denied(user, entry, args, database);
    }

    private static boolean changesBackups(Args args) {
        return IntStream.iterate(2, i -> i < args.count(), i -> i + 2)
                .anyMatch(i -> BACKUP_SETTINGS.contains(args.text(i).toLowerCase(Locale.ROOT)));
    }

    private static boolean readsAndDeletesEveryKey(User user, Client client) {
        return READ_AND_DELETE.stream().allMatch(request -> {
            CommandEntry entry = client.frontend().commands().find(request);
            return entry != null && user.allowsForEveryKey(entry, request);
        });
    }

    /** Rechecks a queued command at EXEC, as the user's rules may have changed. Returns null if it is allowed. */
    public static @Nullable String deniedAtExec(Client client, User user, CommandEntry entry, Args args, int database) {
        if (user.unrestricted()) {
            return null;
        }
        Denial denial = check(user, entry, args, database);
        if (denial == null) {
            return deniedByArguments(user, client, entry, args, database);
        }
        note(client, denial, entry, args, true);
        return denial.atExec();
    }

    /** Returns the error for SYNC or PSYNC, or else null, and ties the stream to the permission for it. */
    public static @Nullable String admitReplica(Client client, Args args) {
        Args request = args.copy();
        Account account = client.session().account();
        Predicate<User> allowed = user -> {
            CommandEntry entry = client.frontend().commands().find(request);
            return !account.isDeleted() && entry != null && user.readsEveryKey(entry, request, 0);
        };
        if (!allowed.test(account.user())) {
            return "NOPERM User " + account.name()
                    + " may not read every key, but a replica receives all keys. Grant it %R~*";
        }
        client.session().replicatesWhile(allowed);
        return null;
    }

    /** Returns whether the client receives the output of MONITOR or PSYNC, and has lost the permission for it. */
    public static boolean hasLostStream(Client client) {
        Session session = client.session();
        CommandEntry monitor = session.monitors() ? client.frontend().commands().find(MONITOR) : null;
        return session.hasLostReplication()
                || monitor != null && session.account().user().check(monitor, MONITOR, 0) != null;
    }

    private static @Nullable Denial check(User user, CommandEntry entry, Args args, int database) {
        // These commands can reveal the name or value of any key.
        boolean reveals = InternalCommand.SLOW.is(entry.name())
                || InternalCommand.KEYS.is(entry.name())
                || entry.name().equals("xread") && StreamRead.of(args).hasFeed(args);
        return isBetweenFrontends(entry.name()) || reveals && !user.readsEveryKey(entry, args, database)
                ? new Denial(Reason.COMMAND, 0)
                : user.check(entry, args, database);
    }

    /**
     * Marks the CONFIG GET of a restricted or provisional user, so that the node which answers leaves the secrets out.
     * That node may see only the link of a proxy.
     */
    public static Args withoutSecrets(Client client, CommandEntry entry, Args args) {
        if (client.session().account().user().unrestricted()
                && !client.session().isProvisional()) {
            return args;
        }
        CommandEntry served = InternalCommand.AT.is(entry.name())
                ? client.frontend().commands().find(GroupEnvelope.inner(args))
                : entry;
        if (served == null || !served.name().equals("config|get")) {
            return args;
        }
        byte[][] words = new byte[args.count() + 1][];
        Arrays.setAll(words, i -> i < args.count() ? args.copy(i) : Secrets.HIDE.getBytes(StandardCharsets.US_ASCII));
        return Args.of(words);
    }

    /** The ACL cannot see the commands inside these messages, so only proxies and unrestricted users may send them. */
    private static boolean isBetweenFrontends(String name) {
        return switch (InternalCommand.named(name)) {
            case null -> InternalCommand.isInternal(name);
            case AT, BACKUPS, DIGEST, EVENTS, FEEDS, HEALTH, HELP, HISTORY, KEYS, MAP, SLOW, STATUS -> false;
            default -> true;
        };
    }

    private static void note(Client client, Denial denial, CommandEntry entry, Args args, boolean multi) {
        client.frontend()
                .denied(
                        denial.reason(),
                        multi ? "multi" : "toplevel",
                        denial.object(entry, args),
                        client.session().account().name(),
                        client.info().strip());
    }
}
