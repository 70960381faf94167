package dev.balsa.node.admin;

import dev.balsa.node.command.string.HyperLogLogDebug;
import dev.balsa.node.metrics.Versions;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.resp.RespWriter;
import java.time.Instant;
import java.util.List;

/** TIME, LOLWUT, MODULE. Stateless. */
final class NodeCommands {
    private NodeCommands() {}

    static final List<AdminRow> TABLE = List.of(
            new AdminRow("time", NodeCommands::time),
            new AdminRow("lolwut", NodeCommands::lolwut),
            new AdminRow("pfselftest", NodeCommands::selfTest),
            new AdminRow("module|list", call -> BuiltInModule.list(call.reply())),
            new AdminRow("module|help", call -> call.help("MODULE", "LIST", "    Return a list of loaded modules.")));

    // PFSELFTEST
    private static void selfTest(AdminCall call) {
        String wrong = HyperLogLogDebug.test();
        if (wrong.isEmpty()) {
            call.reply().ok();
        } else {
            call.reply().error(wrong);
        }
    }

    // TIME
    private static void time(AdminCall call) {
        Instant now = Instant.now();
        RespWriter reply = call.reply();
        reply.array(2);
        reply.bulk(Long.toString(now.getEpochSecond()));
        reply.bulk(Long.toString(now.getNano() / 1000));
    }

    // LOLWUT [VERSION version] [width ...]: draws a raft of logs of the requested width.
    private static void lolwut(AdminCall call) {
        int at = call.args().count() > 1 && call.args().is(1, "VERSION") ? 3 : 1;
        int width = 46;
        if (at < call.args().count()) {
            long asked = call.args().number(at);
            width = asked == Long.MIN_VALUE ? width : Math.clamp(asked, 16, 200);
        }
        StringBuilder text = new StringBuilder();
        text.append(" ".repeat(width / 2)).append("|\\\n");
        text.append(" ".repeat(width / 2)).append("| \\\n");
        text.append(" ".repeat(width / 2)).append("|__\\\n");
        text.append(" ".repeat(width / 2)).append("|\n");
        for (int log = 0; log < 3; log++) {
            // Staggers the logs.
            text.append(" ".repeat(3 - log))
                    .append("(@)")
                    .append("=".repeat(width - 4))
                    .append(")\n");
        }
        text.append("~".repeat(width + 4)).append('\n');
        text.append("Logs, lashed together, float. Balsa ")
                .append(Versions.BALSA)
                .append(", redis ver. ")
                .append(Versions.REDIS)
                .append('\n');
        call.reply().verbatim("txt", text.toString());
    }
}
