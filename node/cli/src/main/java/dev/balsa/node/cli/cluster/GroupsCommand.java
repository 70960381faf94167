package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code balsa cluster groups}: changes the number of groups. More groups use more machines; fewer have less overhead.
 */
@Command(
        name = "groups",
        sortOptions = false,
        description = "Change the number of groups online. New groups are bootstrapped and receive their share of the"
                + " slots; surplus groups hand off their slots and are removed.",
        footer = {
            "",
            "Resharding continues in the background, also across leader changes. 'balsa cluster cancel' stops it.",
            "To undo it, run this command with the previous number. Cross-group commands are slower than others.",
            "",
            "Examples:",
            "  balsa cluster groups 3 --dry-run",
            "  balsa cluster groups 3 --wait 600 --addr db1:6379"
        })
final class GroupsCommand extends LongChangeCommand {
    @Parameters(paramLabel = "N", description = "Desired number of groups, from 1 to 1024.")
    private int count;

    @Option(names = "--force", description = "Add groups even if scripts access keys that they do not declare.")
    private boolean force;

    @Override
    public Integer call() throws InterruptedException {
        Change change = new Change.SetGroups(count, force);
        if (submit(change).changes() && follow(change, "; resharding continues in the background")) {
            println("done; the cluster map is updated");
        }
        return 0;
    }
}
