package dev.balsa.proxy.command;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.route.Pending;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** Commands about the connection itself, answered by the frontend. Stateless; runs on the connection's loop. */
public final class SessionCommands {
    static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";
    static final String SYNTAX_ERROR = "ERR syntax error";

    private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
    public static final String NO_CLUSTER = "ERR This instance has cluster support disabled";

    private SessionCommands() {}

    /** Executes the command and replies to {@code pending}. */
    public static void run(Caller client, CommandEntry entry, Args args, Pending pending) {
        if (answersLater(client, entry, args, pending)) {
            return;
        }
        Session session = client.session();
        RespWriter reply = client.loop().writer(session.protocol());
        switch (entry.name()) {
            case "ping" -> {
                if (session.protocol() == 2 && client.session().listens()) {
                    pingOfListener(args, reply);
                } else {
                    ping(args, reply);
                }
            }
            case "echo" -> reply.bulk(args, 1);
            case "hello" -> Login.hello(client, args, null, reply);
            case "auth" -> Login.auth(client, args, null, reply);
            case "select" -> select(client, args, reply);
            case "readonly" -> readOnly(session, true, reply);
            case "readwrite" -> readOnly(session, false, reply);
            case "asking" -> asking(session, reply);
            case String name when InternalCommand.TRACK.is(name) -> TrackingCommands.frontend(client, args, reply);
            case "reset" -> {
                client.reset();
                pending.silent(false);
                reply.protocol(session.protocol()).simple("RESET");
            }
            case "quit" -> {
                reply.ok();
                client.closeWhenAnswered();
            }
            case String name when name.startsWith("acl|") -> AclCommands.run(client, entry, args, reply);
            default -> ClientCommands.run(client, entry, args, pending, reply);
        }
        session.commandDone();
        pending.reply(reply.array(), 0, reply.length());
    }

    /** Handles the commands whose reply is deferred. Returns false for all others. */
    private static boolean answersLater(Caller client, CommandEntry entry, Args args, Pending pending) {
        Tracking tracking = client.trackingOrNull();
        switch (entry.name()) {
            case "client|unblock" -> ClientUnblock.run(client, args, pending);
            case "monitor" -> monitor(client, pending);
            case "client|list", "client|kill", "client|pause", "client|unpause", "acl|log" ->
                AllClients.run(client, entry, args, pending);
            case "client|tracking" -> TrackingCommands.run(client, args, pending);
            case "auth", "hello" -> {
                if (!Login.needsCurrentUsers(client, args)) {
                    return false;
                }
                Login.later(client, args, pending);
            }
            case "ping" -> {
                if (tracking == null || !tracking.servesFrontend()) {
                    return false;
                }
                TrackingCommands.pong(client, pending);
            }
            default -> {
                return false;
            }
        }
        client.session().commandDone();
        return true;
    }

    /** Writes Redis' error for a subcommand with too many arguments. */
    static void tooMany(String container, Args args, RespWriter reply) {
        reply.error("ERR unknown subcommand or wrong number of arguments for '" + args.text(1) + "'. Try " + container
                + " HELP.");
    }

    static void ping(Args args, RespWriter reply) {
        if (args.count() > 2) {
            reply.error("ERR wrong number of arguments for 'ping' command");
        } else if (args.count() == 2) {
            reply.bulk(args, 1);
        } else {
            reply.simple("PONG");
        }
    }

    /** In RESP2, a subscribed client receives every reply in the form of a message. */
    private static void pingOfListener(Args args, RespWriter reply) {
        if (args.count() > 2) {
            ping(args, reply);
            return;
        }
        reply.array(2);
        reply.bulk("pong");
        if (args.count() == 2) {
            reply.bulk(args, 1);
        } else {
            reply.bulk("");
        }
    }

    static void select(Caller client, Args args, RespWriter reply) {
        long index = args.number(1);
        if (index == Long.MIN_VALUE) {
            reply.error(NOT_AN_INTEGER);
        } else if (index != (int) index) {
            reply.error("ERR value is out of range, value must between -2147483648 and 2147483647");
        } else if (index < 0 || index >= client.frontend().settings().databases()) {
            reply.error("ERR DB index is out of range");
        } else {
            client.session().database((int) index);
            reply.ok();
        }
    }

    private static void monitor(Caller client, Pending pending) {
        // Redis does not reply to a repeated MONITOR.
        if (client.session().monitors()) {
            pending.silent(true);
        } else {
            client.session().monitors(true);
            CompletableFuture<?> everywhere = client.frontend().monitors().add(client);
            if (!everywhere.isDone()) {
                // The reply must precede the first line.
                client.outbox().alone(pending);
                client.outbox().holdPushes();
                var _ = everywhere.thenRunAsync(
                        () -> {
                            pending.reply(OK, 0, OK.length);
                            client.outbox().releasePushes();
                        },
                        client.loop().loop());
                return;
            }
        }
        pending.reply(OK, 0, OK.length);
    }

    private static void readOnly(Session session, boolean value, RespWriter reply) {
        if (session.mode() == Mode.PLAIN) {
            reply.error(NO_CLUSTER);
        } else {
            session.readOnly(value);
            reply.ok();
        }
    }

    /** ASKING is accepted and has no effect: a slot moves atomically, so there are no ASK redirects. */
    private static void asking(Session session, RespWriter reply) {
        if (session.mode() == Mode.PLAIN) {
            reply.error(NO_CLUSTER);
        } else {
            reply.ok();
        }
    }
}
