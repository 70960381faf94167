package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.command.CommandFlag.SKIP_MONITOR;
import static dev.balsa.proto.command.CommandFlag.SKIP_SLOWLOG;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.state.metadata.SharedConfig;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The command that changes the {@link SharedConfig} in the metadata group. */
final class ConfigCommand {
    static final Row SETCONFIG = write(
                    "setconfig", -3, ConfigCommand::set, NOSCRIPT, NO_MULTI, SKIP_SLOWLOG, SKIP_MONITOR)
            .of("server")
            .internal()
            .requires(Feature.SHARED_CONFIG)
            .doc("7.4.0", "O(N), N = settings", "Changes the settings that all nodes share.");

    private ConfigCommand() {}

    // BALSA SETCONFIG count [name value]*count [removed name ...]: replies with all settings.
    private static void set(Call call) {
        Args args = call.args();
        long count = args.number(2);
        if (count < 0 || count > (args.count() - 3) / 2) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        int end = 3 + 2 * (int) count;
        TreeMap<String, String> set = new TreeMap<>();
        for (int i = 3; i < end; i += 2) {
            set.put(args.text(i), args.text(i + 1));
        }
        SharedConfig next = call.state()
                .cluster()
                .config()
                .with(
                        set,
                        IntStream.range(end, args.count()).mapToObj(args::text).toList());
        call.state().cluster(call.state().cluster().with(next));
        call.reply().bulk(next.toBytes());
    }
}
