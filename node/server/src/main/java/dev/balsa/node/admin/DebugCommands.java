package dev.balsa.node.admin;

import dev.balsa.node.metrics.CommandStats;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.Glob;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The harmless subcommands of DEBUG. The frontend admits them only if enable-debug-command allows it. Immutable. */
record DebugCommands(NodeState node, ActiveExpire expire, CommandStats stats) {
    private static final Logger LOG = LoggerFactory.getLogger(DebugCommands.class);
    private static final double SLEEP_MAX_SECONDS = 3600;

    /** Switches for parts of redis-server that Balsa does not have. Test suites toggle them, so they are accepted. */
    private static final List<String> SWITCHES = List.of(
            "aof-flush-sleep",
            "change-repl-id",
            "pause-cron",
            "quicklist-packed-threshold",
            "replybuffer",
            "set-disable-deny-scripts",
            "set-skip-checksum-validation");

    List<AdminRow> table() {
        List<AdminRow> rows = new ArrayList<>(List.of(
                new AdminRow("debug|sleep", this::sleep),
                new AdminRow("debug|digest", this::digest),
                new AdminRow("debug|stringmatch-len", DebugCommands::stringMatchLength),
                new AdminRow("debug|set-active-expire", this::setActiveExpire),
                new AdminRow("debug|jmap", DebugCommands::jmap),
                new AdminRow("debug|reload", this::reload),
                new AdminRow("debug|loadaof", call -> call.reply().ok()),
                new AdminRow("debug|error", DebugCommands::error),
                new AdminRow("debug|log", DebugCommands::log),
                new AdminRow("debug|protocol", call -> ProtocolSample.write(call.word(2), call.reply())),
                new AdminRow("debug|help", DebugCommands::help)));
        SWITCHES.forEach(name ->
                rows.add(new AdminRow("debug|" + name, call -> call.reply().ok())));
        return rows;
    }

    // DEBUG RELOAD [MERGE] [NOFLUSH] [NOSAVE]: only writes the dump, because its content is already in memory.
    private void reload(AdminCall call) {
        boolean reads = false;
        for (int i = 2; i < call.args().count(); i++) {
            switch (call.word(i)) {
                case "nosave" -> reads = true;
                case "merge", "noflush" -> {}
                default -> {
                    call.reply().error("ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.");
                    return;
                }
            }
        }
        if (reads) {
            call.reply()
                    .error("ERR DEBUG RELOAD NOSAVE is not supported: use `balsa import FILE` to load a dump into"
                            + " a running server.");
        } else {
            call.answerWith(node.save(), (reply, _) -> reply.ok());
        }
    }

    // DEBUG ERROR text
    private static void error(AdminCall call) {
        call.reply().error(call.args().text(2).replace('\r', ' ').replace('\n', ' '));
    }

    // DEBUG LOG text
    private static void log(AdminCall call) {
        LOG.warn("DEBUG LOG: {}", call.args().text(2));
        call.reply().ok();
    }

    // DEBUG SLEEP seconds: delays only this connection. Blocking the loop would stall all clients and risk an election.
    private void sleep(AdminCall call) {
        double seconds;
        try {
            seconds = Double.parseDouble(call.args().text(2));
        } catch (NumberFormatException e) {
            seconds = 0;
        }
        long micros = (long) (Math.clamp(seconds, 0, SLEEP_MAX_SECONDS) * 1e6);
        call.takesTime();
        long from = System.nanoTime();
        CommandSpec spec = call.request().spec();
        long clientId = call.request().clientId();
        Args args = RequestBytes.copy(call.args());
        var _ = call.request()
                .loop()
                .schedule(
                        () -> {
                            stats.ran(spec, clientId, args, System.nanoTime() - from);
                            RespWriter reply = new RespWriter(16);
                            reply.ok();
                            call.answer(reply);
                        },
                        micros,
                        TimeUnit.MICROSECONDS);
    }

    // DEBUG DIGEST: the XOR of the digests of all local replicas.
    private void digest(AdminCall call) {
        List<CompletableFuture<NodeState.Digest>> digests =
                node.groups().stream().map(group -> node.digest(group.id())).toList();
        CompletableFuture<Void> all = CompletableFuture.allOf(digests.toArray(CompletableFuture[]::new));
        call.answerWith(all, (reply, _) -> {
            byte[] joined = new byte[20];
            for (CompletableFuture<NodeState.Digest> digest : digests) {
                byte[] one = HexFormat.of().parseHex(digest.join().hex());
                for (int i = 0; i < joined.length && i < one.length; i++) {
                    joined[i] ^= one[i];
                }
            }
            reply.simple(HexFormat.of().formatHex(joined));
        });
    }

    // DEBUG STRINGMATCH-LEN length pattern: matches the pattern against that many repetitions of "a".
    private static void stringMatchLength(AdminCall call) {
        Long length = call.number(2, "value is not an integer or out of range");
        if (length == null) {
            return;
        }
        if (length < 0 || length > 1_000_000) {
            call.reply().error("ERR value is not an integer or out of range");
            return;
        }
        String pattern = call.args().text(3);
        String text = "a".repeat(length.intValue());
        call.answerFrom(reply -> reply.integer(Glob.matchesInAnyCase(pattern, text) ? 1 : 0));
    }

    // DEBUG SET-ACTIVE-EXPIRE 0|1
    private void setActiveExpire(AdminCall call) {
        expire.wanted(!call.args().text(2).equals("0"));
        call.reply().ok();
    }

    // DEBUG JMAP: a class histogram of the Java heap.
    private static void jmap(AdminCall call) {
        call.answerFrom(reply -> {
            Object histogram = ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[] {}},
                            new String[] {String[].class.getName()});
            reply.verbatim("txt", String.valueOf(histogram));
        });
    }

    private static void help(AdminCall call) {
        call.help(
                "DEBUG",
                "DIGEST",
                "    Return a hex signature of all data in this node's replicas.",
                "DIGEST-VALUE [<key> ...]",
                "    Return a hex signature of each value, the same as that of redis-server.",
                "ERROR <string>",
                "    Return <string> as an error.",
                "JMAP",
                "    Return a class histogram of the Java heap.",
                "LOADAOF",
                "    No effect: every acknowledged write is already in the log.",
                "LOG <message>",
                "    Write <message> to the server's log.",
                "OBJECT <key>",
                "    Show low level info about <key> and associated value.",
                "PROTOCOL <type>",
                "    Return a value of the protocol's <type>: " + ProtocolSample.TYPES + ".",
                "RELOAD",
                "    Write the dump, as SAVE does.",
                "SDSLEN <key>",
                "    Show the lengths of <key> and its string.",
                "SET-ACTIVE-EXPIRE <0|1>",
                "    Setting it to 0 disables expiring keys in background.",
                "SLEEP <seconds>",
                "    Delay this connection's reply by <seconds>. Other clients are not affected.",
                "STRINGMATCH-LEN <len> <pattern>",
                "    Match <pattern> against a string of <len> 'a' characters.",
                String.join(", ", SWITCHES).toUpperCase(Locale.ROOT),
                "    Accepted for compatibility; no effect.");
    }
}
