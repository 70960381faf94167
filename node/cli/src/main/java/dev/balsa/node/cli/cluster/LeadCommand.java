package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.error.UserError;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster lead}: sets the preferred leader of a group. */
@Command(
        name = "lead",
        sortOptions = false,
        description = "Set the preferred leader of a group. The node leads the group whenever it is up and has caught"
                + " up.",
        footer = {
            "",
            "The setting persists until '--undo'. The cluster then chooses the leader again.",
            "",
            "Examples:",
            "  balsa cluster lead 0 db2 --wait 60",
            "  balsa cluster lead 0 --undo --addr db1:6379"
        })
final class LeadCommand extends LongChangeCommand {
    @Parameters(index = "0", paramLabel = "GROUP", description = "Id of the group, as shown by 'balsa status'.")
    private int group;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NODE",
            description = "Preferred leader: its name in 'balsa status', its host:port or its id.")
    private @Nullable String name;

    @Option(names = "--undo", description = "Clear the preference, so that the cluster chooses the group's leader.")
    private boolean undo;

    @Override
    public Integer call() throws InterruptedException {
        if (undo == (name != null)) {
            throw new UserError("specify either a node or --undo: balsa cluster lead GROUP NODE");
        }
        if (name == null) {
            submit(new Change.ClearLeader(group));
            return 0;
        }
        ClusterReport report = cluster.report();
        String node = report.node(name).id();
        Change change = new Change.PreferLeader(List.of(group), node);
        submit(change);
        if (await(change, remaining -> ": " + remaining + ". The leadership transfer is retried in the background")) {
            println(report.map().name(node) + " leads group " + group);
        }
        return 0;
    }
}
