package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Row;
import dev.balsa.proto.log.Feature;

/** BALSA REWIND: a leader sets back a log time that a wrong clock has advanced. */
final class RewindCommand {
    static final Row REWIND = write("rewind", 3, RewindCommand::rewind, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .requires(Feature.REWIND)
            .doc("7.4.0", "O(N), N = expired keys", "Removes the expired keys and sets the log time back.");

    private RewindCommand() {}

    // BALSA REWIND milliseconds
    private static void rewind(Call call) {
        if (call.readsInteger(2)) {
            call.state().rewinds().request(call.number());
            call.reply().ok();
        }
    }
}
