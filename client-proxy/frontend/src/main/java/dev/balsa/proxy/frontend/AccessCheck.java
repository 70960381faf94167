package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.acl.Denial.Reason;
import dev.balsa.proto.acl.SortAccess;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Whether a connection's user may do what it asks for. Stateless; runs on the connection's loop. */
public final class AccessCheck {
    private AccessCheck() {}

    /** The error line without its minus, after noting the denial in ACL LOG; null: it is allowed. */
    public static @Nullable String denied(Client client, CommandEntry entry, Args args) {
        User user = client.session().account().user();
        return user.unrestricted() ? null : deniedTo(user, client, entry, args);
    }

    private static @Nullable String deniedTo(User user, Client client, CommandEntry entry, Args args) {
        Denial denial = check(user, entry, args);
        if (denial != null) {
            note(client, denial, entry, args, client.session().isInTransaction());
            return "NOPERM " + denial.message(user.name(), entry.name());
        }
        if (InternalCommand.AT.is(entry.name())) {
            Args inner = GroupEnvelope.inner(args);
            CommandEntry there = client.frontend().commands().find(inner);
            // One within another is refused by who serves it.
            return there == null || there.name().equals(entry.name()) ? null : deniedTo(user, client, there, inner);
        }
        return SortAccess.denied(user, entry, args);
    }

    /** A command of a transaction when EXEC comes: the user may have other rules by now. Null: it is allowed. */
    public static @Nullable String deniedAtExec(Client client, User user, CommandEntry entry, Args args) {
        Denial denial = user.unrestricted() ? null : check(user, entry, args);
        if (denial == null) {
            return null;
        }
        note(client, denial, entry, args, true);
        return denial.atExec();
    }

    private static @Nullable Denial check(User user, CommandEntry entry, Args args) {
        // These two show the names or values of all keys.
        boolean reveals = InternalCommand.SLOW.is(entry.name()) || InternalCommand.KEYS.is(entry.name());
        return isBetweenFrontends(entry.name()) || reveals && !user.readsEveryKey(entry, args)
                ? new Denial(Reason.COMMAND, 0) : user.check(entry, args);
    }

    /**
     * Marks the CONFIG GET of a restricted user, so that the node which answers leaves the secrets out. That node may
     * see only the link of a proxy.
     */
    public static Args withoutSecrets(Client client, CommandEntry entry, Args args) {
        if (client.session().account().user().unrestricted()) {
            return args;
        }
        CommandEntry served =
                InternalCommand.AT.is(entry.name()) ? client.frontend().commands().find(GroupEnvelope.inner(args))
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
            case AT, BACKUPS, DIGEST, EVENTS, FEEDS, HELP, HISTORY, KEYS, MAP, SLOW, STATUS -> false;
            default -> true;
        };
    }

    private static void note(Client client, Denial denial, CommandEntry entry, Args args, boolean multi) {
        String object = denial.reason() == Reason.COMMAND ? entry.name() : args.text(denial.at());
        client.frontend().denied(denial.reason(), multi ? "multi" : "toplevel", object,
                client.session().account().name(), client.info().strip());
    }
}
