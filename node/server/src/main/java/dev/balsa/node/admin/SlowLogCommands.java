package dev.balsa.node.admin;

import dev.balsa.node.metrics.SlowLog;
import dev.balsa.node.metrics.Traffic;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import java.util.function.BiConsumer;

/** SLOWLOG, and COMMANDLOG, which also has the large requests and replies. Immutable. */
record SlowLogCommands(SlowLog slow, Traffic traffic) {
    private static final int COUNT_DEFAULT = 10;

    List<AdminRow> table() {
        return List.of(
                new AdminRow("slowlog|get", this::getSlow),
                new AdminRow("slowlog|len", call -> call.reply().integer(slow.length())),
                new AdminRow("slowlog|reset", call -> reset(call, slow)),
                new AdminRow("slowlog|help", SlowLogCommands::help),
                byType("get", SlowLogCommands::get),
                byType("len", (call, log) -> call.reply().integer(log.length())),
                byType("reset", SlowLogCommands::reset),
                new AdminRow("commandlog|help", SlowLogCommands::helpOfTypes));
    }

    // COMMANDLOG GET count type | LEN type | RESET type
    private AdminRow byType(String name, BiConsumer<AdminCall, SlowLog> body) {
        return new AdminRow("commandlog|" + name, call -> {
            switch (call.word(call.args().count() - 1)) {
                case "slow" -> body.accept(call, slow);
                case "large-request" -> body.accept(call, traffic.largeRequests());
                case "large-reply" -> body.accept(call, traffic.largeReplies());
                default ->
                    call.reply().error("ERR type should be one of the following: slow, large-request, large-reply");
            }
        });
    }

    // SLOWLOG GET [count]
    private void getSlow(AdminCall call) {
        if (call.args().count() > 3) {
            call.reply().error("ERR wrong number of arguments for 'slowlog|get' command");
        } else {
            get(call, slow);
        }
    }

    private static void get(AdminCall call, SlowLog log) {
        String invalid = "count should be greater than or equal to -1";
        Long count = call.args().count() > 2 ? call.number(2, invalid) : Long.valueOf(COUNT_DEFAULT);
        if (count == null) {
            return;
        } else if (count < -1) {
            call.reply().error("ERR " + invalid);
            return;
        }
        List<SlowLog.Entry> entries = log.newest(count);
        RespWriter reply = call.reply();
        reply.array(entries.size());
        for (SlowLog.Entry entry : entries) {
            reply.array(6);
            reply.integer(entry.id());
            reply.integer(entry.startSeconds());
            reply.integer(entry.cost());
            reply.array(entry.arguments().size());
            entry.arguments().forEach(reply::bulk);
            reply.bulk(entry.address());
            reply.bulk(entry.name());
        }
    }

    private static void reset(AdminCall call, SlowLog log) {
        log.clear();
        call.reply().ok();
    }

    private static void help(AdminCall call) {
        call.help(
                "SLOWLOG",
                "GET [<count>]",
                "    Return top <count> entries from the slowlog (default: 10, -1 mean all).",
                "    Entries are made of:",
                "    id, timestamp, time in microseconds, arguments array, client IP and port,",
                "    client name",
                "LEN",
                "    Return the length of the slowlog.",
                "RESET",
                "    Reset the slowlog.");
    }

    private static void helpOfTypes(AdminCall call) {
        call.help(
                "COMMANDLOG",
                "GET <count> <type>",
                "    Return the newest <count> entries (-1: all). The type is slow, large-request or large-reply.",
                "LEN <type>",
                "    Return the number of entries.",
                "RESET <type>",
                "    Remove all entries.");
    }
}
