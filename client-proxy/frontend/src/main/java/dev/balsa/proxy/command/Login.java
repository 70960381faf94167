package dev.balsa.proxy.command;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.UserLimits;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.frontend.Credentials;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.frontend.UserReads;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.transport.LinkSecret;
import org.jspecify.annotations.Nullable;

/**
 * AUTH and HELLO. A login is checked after the process has read the users from the group that stores them, so a new
 * password works and a revoked one fails on every process at once. If the group does not answer, a login is
 * provisional. Stateless; runs on the connection's event loop.
 */
final class Login {
    private static final String WRONGPASS = "WRONGPASS invalid username-password pair or user is disabled.";
    private static final String NO_PASSWORD =
            "ERR AUTH <password> called without any password configured for the default"
                    + " user. Are you sure your configuration is correct?";
    private static final String HELLO_NOAUTH =
            "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH"
                    + " <user> <pass> option can be used to authenticate the client and select the RESP protocol"
                    + " version at the same time";
    private static final int PROTOCOL_MIN = 2;
    private static final int PROTOCOL_MAX = 3;

    private Login() {}

    /** Returns whether the command is a well-formed login of a client, for which the local users may be outdated. */
    static boolean needsCurrentUsers(Caller client, Args args) {
        Credentials asked = Credentials.of(args);
        return asked != null
                && !asked.user().equals(LinkSecret.USER)
                && client.frontend().userReads().areNeeded();
    }

    /** Executes the command after this process has read the cluster's current users. */
    static void later(Caller client, Args args, Pending pending) {
        Args kept = args.copy();
        client.outbox().alone(pending);
        UserReads.Read read = client.frontend().userReads().request();
        long millis = isKnown(client, kept)
                ? read.remainingMillis()
                : Math.max(read.remainingMillis(), client.frontend().settings().routeTimeoutMillis());
        var _ = read.within(millis)
                .thenAcceptAsync(
                        done -> {
                            RespWriter reply =
                                    client.loop().writer(client.session().protocol());
                            if (!done && !isKnown(client, kept)) {
                                reply.error(Refusal.CLUSTER_DOWN);
                            } else if (kept.is(0, "AUTH")) {
                                auth(client, kept, done ? null : read, reply);
                            } else {
                                hello(client, kept, done ? null : read, reply);
                            }
                            pending.reply(reply.array(), 0, reply.length());
                        },
                        client.loop().loop());
    }

    private static boolean isKnown(Caller client, Args args) {
        Credentials asked = Credentials.of(args);
        return asked != null
                && client.frontend().users().authenticate(asked.user(), args.copy(asked.passwordAt())) != null;
    }

    /** @param unfinished see {@link Session#login} */
    static void auth(Caller client, Args args, UserReads.@Nullable Read unfinished, RespWriter reply) {
        Credentials given = Credentials.of(args);
        if (given == null) {
            reply.error(SessionCommands.SYNTAX_ERROR);
        } else if (!given.named()
                && client.frontend().users().defaultAccount().user().noPassword()) {
            reply.error(NO_PASSWORD);
        } else if (login(client, given.user(), args.copy(given.passwordAt()), args.text(0), unfinished, reply)) {
            reply.ok();
        }
    }

    private static boolean isLink(Caller client, String user) {
        return user.equals(LinkSecret.USER) && client.session().mode() == Mode.CLUSTER;
    }

    /** Returns false after an error reply. */
    private static boolean login(
            Caller client,
            String user,
            byte[] password,
            String command,
            UserReads.@Nullable Read unfinished,
            RespWriter reply) {
        if (user.equals(LinkSecret.USER) && !isLink(client, user)) {
            // A joining node may try the client port first. No password is checked, so this is not a failed login.
            reply.error(WRONGPASS);
            return false;
        }
        Users users = client.frontend().users();
        Account account = !isLink(client, user)
                ? users.authenticate(user, password)
                : client.frontend().authenticateLink(client.peer(), password);
        if (account == null) {
            client.frontend()
                    .denied(
                            Denial.Reason.AUTH,
                            "toplevel",
                            command,
                            user,
                            client.info().strip());
            reply.error(WRONGPASS);
            return false;
        }
        if (!client.tryLogIn(account)) {
            reply.error(UserLimits.TOO_MANY_CLIENTS);
            return false;
        }
        client.session().login(account, now -> now.accepts(password), unfinished);
        client.sessionChanged();
        return true;
    }

    static void hello(Caller client, Args args, UserReads.@Nullable Read unfinished, RespWriter reply) {
        Session session = client.session();
        int protocol = session.protocol();
        if (args.count() > 1) {
            long wanted = args.number(1);
            if (wanted == Long.MIN_VALUE) {
                reply.error("ERR Protocol version is not an integer or out of range");
                return;
            }
            if (wanted < PROTOCOL_MIN || wanted > PROTOCOL_MAX) {
                reply.error("NOPROTO unsupported protocol version");
                return;
            }
            protocol = (int) wanted;
        }
        int authAt = 0;
        int nameAt = 0;
        for (int i = 2; i < args.count(); i++) {
            int left = args.count() - 1 - i;
            if (args.is(i, "AUTH") && left >= 2) {
                authAt = i + 1;
                i += 2;
            } else if (args.is(i, "SETNAME") && left >= 1) {
                nameAt = i + 1;
                i++;
                if (!ClientCommands.checkName("Client names", args, nameAt, reply)) {
                    return;
                }
            } else {
                reply.error("ERR Syntax error in HELLO option '" + args.cText(i) + "'");
                return;
            }
        }
        if (authAt > 0 && !login(client, args.text(authAt), args.copy(authAt + 1), args.text(0), unfinished, reply)) {
            return;
        }
        if (!session.authenticated()) {
            reply.error(HELLO_NOAUTH);
            return;
        }
        if (nameAt > 0) {
            session.name(args.text(nameAt));
        }
        session.protocol(protocol);
        greeting(client, reply.protocol(protocol));
    }

    private static void greeting(Caller client, RespWriter reply) {
        reply.map(7);
        reply.entry("server", "redis");
        reply.entry("version", Frontend.REDIS_VERSION);
        reply.entry("proto", client.session().protocol());
        reply.entry("id", client.id());
        reply.entry("mode", client.session().mode() == Mode.PLAIN ? "standalone" : "cluster");
        reply.entry("role", "master");
        reply.bulk("modules");
        BuiltInModule.list(reply);
    }
}
