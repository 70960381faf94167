package dev.balsa.proxy.command;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.route.Pending;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** CLIENT and its subcommands. Stateless; runs on the connection's loop. */
final class ClientCommands {
    private static final int NAME_MAX_BYTES = 4096;

    private static final List<String> HELP = List.of(
            "CLIENT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
            "CACHING (YES|NO)",
            "    Enable/disable tracking of the keys for next command in OPTIN/OPTOUT modes.",
            "GETREDIR",
            "    Return the client ID we are redirecting to when tracking is enabled.",
            "GETNAME",
            "    Return the name of the current connection.",
            "ID",
            "    Return the ID of the current connection.",
            "INFO",
            "    Return information about the current client connection.",
            "KILL <ip:port>",
            "    Kill connection made from <ip:port>.",
            "KILL <option> <value> [<option> <value> [...]]",
            "    Kill connections. Options are:",
            "    * ADDR (<ip:port>|<unixsocket>:0)",
            "      Kill connections made from the specified address",
            "    * LADDR (<ip:port>|<unixsocket>:0)",
            "      Kill connections made to specified local address",
            "    * TYPE (NORMAL|MASTER|REPLICA|PUBSUB)",
            "      Kill connections by type.",
            "    * USER <username>",
            "      Kill connections authenticated by <username>.",
            "    * SKIPME (YES|NO)",
            "      Skip killing current connection (default: yes).",
            "LIST [options ...]",
            "    Return information about client connections. Options:",
            "    * TYPE (NORMAL|MASTER|REPLICA|PUBSUB)",
            "      Return clients of specified type.",
            "UNPAUSE",
            "    Stop the current client pause, resuming traffic.",
            "PAUSE <timeout> [WRITE|ALL]",
            "    Suspend all, or just write, clients for <timeout> milliseconds.",
            "REPLY (ON|OFF|SKIP)",
            "    Control the replies sent to the current connection.",
            "SETNAME <name>",
            "    Assign the name <name> to the current connection.",
            "SETINFO <option> <value>",
            "    Set client meta attr. Options are:",
            "    * LIB-NAME: the client lib name.",
            "    * LIB-VER: the client lib version.",
            "UNBLOCK <clientid> [TIMEOUT|ERROR]",
            "    Unblock the specified blocked client.",
            "TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]]",
            "         [OPTIN] [OPTOUT] [NOLOOP]",
            "    Control server assisted client side caching.",
            "TRACKINGINFO",
            "    Report tracking status for the current connection.",
            "NO-EVICT (ON|OFF)",
            "    Protect current client connection from eviction.",
            "NO-TOUCH (ON|OFF)",
            "    Will not touch LRU/LFU stats when this mode is on.",
            "HELP",
            "    Prints this help.");

    private ClientCommands() {}

    static void run(Caller client, CommandEntry entry, Args args, Pending pending, RespWriter reply) {
        Session session = client.session();
        switch (entry.name()) {
            case "client|id" -> reply.integer(client.id());
            case "client|getname" -> {
                if (session.name().isEmpty()) {
                    reply.nil();
                } else {
                    AclCommands.text(session.name(), reply);
                }
            }
            case "client|setname" -> setName(session, args, reply);
            case "client|setinfo" -> {
                boolean link = session.isFrontend();
                setInfo(session, args, reply);
                if (!link && session.isFrontend()) {
                    client.frontend().stats().linkReceived();
                }
            }
            case "client|info" -> reply.verbatim("txt", client.info());
            case "client|reply" -> replies(session, args, pending, reply);
            case "client|no-evict" -> onOff(args, reply, session::noEvict);
            case "client|no-touch" -> onOff(args, reply, session::noTouch);
            case "client|getredir" -> TrackingCommands.redirection(client, reply);
            case "client|trackinginfo" -> TrackingCommands.info(client, reply);
            case "client|caching" -> TrackingCommands.caching(client, args, reply);
            case "client|help" -> {
                reply.array(HELP.size());
                HELP.forEach(reply::simple);
            }
            default -> reply.error("ERR unknown subcommand '" + args.text(1) + "'. Try CLIENT HELP.");
        }
    }

    /** Returns false after an error reply if the argument cannot be a field of CLIENT LIST. */
    static boolean checkName(String subject, Args args, int i, RespWriter reply) {
        if (args.length(i) > NAME_MAX_BYTES) {
            reply.error("ERR " + subject + " cannot be longer than " + NAME_MAX_BYTES + " bytes.");
            return false;
        }
        for (int k = 0; k < args.length(i); k++) {
            byte b = args.array()[args.offset(i) + k];
            if (b < '!' || b > '~') {
                reply.error("ERR " + subject + " cannot contain spaces, newlines or special characters.");
                return false;
            }
        }
        return true;
    }

    private static void setName(Session session, Args args, RespWriter reply) {
        if (checkName("Client names", args, 2, reply)) {
            session.name(args.text(2));
            reply.ok();
        }
    }

    private static void setInfo(Session session, Args args, RespWriter reply) {
        boolean name = args.is(2, "LIB-NAME");
        if (!name && !args.is(2, "LIB-VER")) {
            reply.error("ERR Unrecognized option '" + args.cText(2) + "'");
        } else if (checkName(args.text(2), args, 3, reply)) {
            if (name) {
                session.libName(args.text(3));
            } else {
                session.libVersion(args.text(3));
            }
            reply.ok();
        }
    }

    private static void replies(Session session, Args args, Pending pending, RespWriter reply) {
        if (args.is(2, "ON")) {
            session.replies(Session.Replies.ON);
            pending.silent(false);
            reply.ok();
        } else if (args.is(2, "OFF")) {
            session.replies(Session.Replies.OFF);
            pending.silent(true);
        } else if (args.is(2, "SKIP")) {
            if (session.replies() != Session.Replies.OFF) {
                session.replies(Session.Replies.SKIP_NEXT);
            }
            pending.silent(true);
        } else {
            reply.error(SessionCommands.SYNTAX_ERROR);
        }
    }

    private static void onOff(Args args, RespWriter reply, Consumer<Boolean> target) {
        boolean on = args.is(2, "ON");
        if (!on && !args.is(2, "OFF")) {
            reply.error(SessionCommands.SYNTAX_ERROR);
        } else {
            target.accept(on);
            reply.ok();
        }
    }

    static void list(Asker client, Args args, RespWriter reply) {
        StringBuilder text = new StringBuilder();
        if (args.count() == 2) {
            client.select(_ -> true).forEach(c -> text.append(c.info()));
        } else if (args.is(2, "ID")
                && args.count() > 3
                && IntStream.range(3, args.count()).allMatch(i -> args.number(i) != Long.MIN_VALUE)) {
            // Redis accepts any number here.
            Set<Long> ids =
                    IntStream.range(3, args.count()).mapToObj(args::number).collect(Collectors.toSet());
            client.select(c -> ids.contains(c.id())).forEach(c -> text.append(c.info()));
        } else if (args.is(2, "ID")
                && args.count() > 3
                && args.number(args.count() - 1) == Long.MIN_VALUE
                && IntStream.range(3, args.count() - 1).allMatch(i -> args.number(i) != Long.MIN_VALUE)) {
            reply.error("ERR Invalid client ID");
            return;
        } else {
            List<Client> found = ClientFilter.select(client, args, false, reply);
            if (found == null) {
                return;
            }
            found.forEach(c -> text.append(c.info()));
        }
        reply.verbatim("txt", text.toString());
    }

    /** Returns whether the client has the given type: pubsub for a subscriber, otherwise normal. */
    static boolean isOfType(Client client, String type) {
        return client.session().listens() ? type.equalsIgnoreCase("pubsub") : type.equalsIgnoreCase("normal");
    }

    /** Returns whether Redis knows this client type. The master and replica types match no client here. */
    static boolean isType(String type) {
        return switch (type.toLowerCase(Locale.ROOT)) {
            case "normal", "master", "primary", "replica", "slave", "pubsub" -> true;
            default -> false;
        };
    }

    static void pause(Asker client, Args args, RespWriter reply) {
        boolean writesOnly = args.count() > 3 && args.is(3, "WRITE");
        if (args.count() > 4) {
            SessionCommands.tooMany("CLIENT", args, reply);
            return;
        }
        if (args.count() == 4 && !writesOnly && !args.is(3, "ALL")) {
            reply.error("ERR CLIENT PAUSE mode must be WRITE or ALL");
            return;
        }
        long millis = args.number(2);
        if (millis == Long.MIN_VALUE) {
            reply.error("ERR timeout is not an integer or out of range");
        } else if (millis < 0) {
            reply.error("ERR timeout is negative");
        } else if (millis > Long.MAX_VALUE - System.currentTimeMillis()) {
            reply.error("ERR timeout is out of range");
        } else {
            client.frontend().pause().start(millis, writesOnly, !client.wholeCluster(), client.loop());
            reply.ok();
        }
    }
}
