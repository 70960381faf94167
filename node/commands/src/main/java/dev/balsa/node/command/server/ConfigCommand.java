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

/** The commands that set the {@link SharedConfig} and the cluster ID in the metadata group. */
final class ConfigCommand {
    static final Row SETCONFIG = write(
                    "setconfig", -3, ConfigCommand::set, NOSCRIPT, NO_MULTI, SKIP_SLOWLOG, SKIP_MONITOR)
            .of("server")
            .internal()
            .requires(Feature.SHARED_CONFIG)
            .doc("7.4.0", "O(N), N = settings", "Changes the settings that all nodes share.");

    static final Row IDENTIFY = write(
                    "identify", 3, ConfigCommand::identify, NOSCRIPT, NO_MULTI, SKIP_SLOWLOG, SKIP_MONITOR)
            .of("server")
            .internal()
            .requires(Feature.CLUSTER_ID)
            .doc("7.4.0", "O(1)", "Assigns an ID to the cluster unless it has one.");

    private ConfigCommand() {}

    // BALSA IDENTIFY id: replies with the ID that is in force.
    private static void identify(Call call) {
        if (!call.args().text(2).matches("[0-9a-f]{40}")) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        if (call.state().cluster().id().isEmpty()) {
            call.state().cluster(call.state().cluster().withId(call.args().text(2)));
        }
        call.reply().bulk(call.state().cluster().id());
    }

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
