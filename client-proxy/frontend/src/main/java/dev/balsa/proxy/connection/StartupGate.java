package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.frontend.Session;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Holds back the requests of a connection until confirmed users have accepted its login. An operator must be able to inspect
 * and recover a cluster without a quorum, so provisional users may run the commands for that, which reveal no data.
 * Owned by the connection's event loop.
 */
final class StartupGate {
    private static final long RETRY_MILLIS = 10;
    /** MULTI is among them, so that a refusal cannot make the queued commands run on their own. */
    private static final Set<String> PROVISIONAL_COMMANDS = Set.of(
            "auth",
            "hello",
            "quit",
            "reset",
            "ping",
            "echo",
            "select",
            "readonly",
            "readwrite",
            "multi",
            "exec",
            "discard",
            "acl|whoami",
            "client|id",
            "client|info",
            "client|getname",
            "client|setname",
            "client|setinfo",
            "client|reply",
            "command",
            "command|count",
            "command|docs",
            "command|info",
            "info",
            "role",
            "time",
            "config|get",
            "cluster|info",
            "cluster|myid",
            "cluster|nodes",
            "cluster|shards",
            "cluster|slots",
            "script|kill",
            "function|kill",
            "shutdown");

    enum Verdict {
        PASS,
        WAIT,
        REFUSE
    }

    private final Connection client;
    private boolean hasWaited;
    private long deadlineNanos;

    StartupGate(Connection client) {
        this.client = client;
    }

    /** Decides on a request of a provisional session. After WAIT, the request is decoded again later. */
    Verdict check(Args args) {
        if (ProtectedMode.isGreetingOfLink(args)) {
            return Verdict.PASS;
        }
        boolean known = client.frontend().users().state() != Users.State.UNKNOWN;
        Session session = client.session();
        if (known
                && review()
                && (!session.isProvisional() || !session.expectsConfirmation() && runsProvisionally(args))) {
            return Verdict.PASS;
        }
        // The requests of a pipeline share one timeout.
        if (!hasWaited) {
            hasWaited = true;
            deadlineNanos = client.loop().router(client.session().mode()).deadlineNanos();
        }
        if (System.nanoTime() - deadlineNanos >= 0) {
            return Verdict.REFUSE;
        }
        var _ = client.loop().loop().schedule(client::markDirty, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        return Verdict.WAIT;
    }

    /** Applies the users in force to a provisional session. Returns false if that closes the connection. */
    boolean review() {
        Session session = client.session();
        if (!session.isProvisional() || client.frontend().users().state() == Users.State.UNKNOWN) {
            return true;
        }
        boolean anonymous = !session.hasProvisionalLogin();
        if (!session.reviewLogin()) {
            client.closeWhenAnswered();
            return false;
        }
        hasWaited &= session.isProvisional();
        if (anonymous
                && !client.peer().isLocal()
                && client.frontend().keepsOut(client.peer().channel())) {
            session.protectedModeError(ProtectedMode.DENIED);
        }
        if (anonymous) {
            CertificateLogin.attempt(client);
        }
        client.sessionChanged();
        return true;
    }

    private boolean runsProvisionally(Args args) {
        CommandEntry entry = client.frontend().commands().find(args);
        // These get their usual errors.
        if (entry == null
                || !entry.spec().accepts(args.count())
                || client.session().protectedModeError() != null) {
            return true;
        }
        if (InternalCommand.AT.is(entry.name())) {
            entry = client.frontend().commands().find(GroupEnvelope.inner(args));
        }
        return entry != null
                && switch (InternalCommand.named(entry.name())) {
                    case null -> PROVISIONAL_COMMANDS.contains(entry.name());
                    case BACKUPS, EVENTS, FEEDS, GENERATION, HEALTH, HELP, HISTORY, MAP, RECOVER, STATUS -> true;
                    default -> false;
                };
    }
}
