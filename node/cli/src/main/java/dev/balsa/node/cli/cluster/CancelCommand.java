package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import picocli.CommandLine.Command;

/** {@code balsa cluster cancel}: stops slot migrations and resharding. */
@Command(
        name = "cancel",
        sortOptions = false,
        description = "Cancel all slot migrations and any change of the number of groups. Slots that have already"
                + " moved stay in their new group.")
final class CancelCommand extends LongChangeCommand {

    @Override
    public Integer call() throws InterruptedException {
        Change change = new Change.Cancel();
        submit(change);
        await(change, remaining -> "; " + remaining);
        return 0;
    }
}
