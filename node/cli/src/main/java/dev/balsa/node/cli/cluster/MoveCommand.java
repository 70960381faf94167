package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.slot.Slots;
import java.util.BitSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster move}: migrates slots to another group. */
@Command(
        name = "move",
        sortOptions = false,
        description = "Move slots to another group online. Slots move in batches, and each batch pauses the"
                + " clients of its slots for a few milliseconds.",
        footer = {
            "",
            "The migration continues in the background, also across leader changes. 'balsa cluster cancel'",
            "stops it. To undo it, move the slots back to their original group.",
            "",
            "Examples:",
            "  balsa cluster move 0-1000 --to 2 --wait 600",
            "  balsa cluster move 42,100-200 --to 0 --dry-run --addr db1:6379"
        })
final class MoveCommand extends LongChangeCommand {
    @Parameters(paramLabel = "SLOTS", description = "Slots and slot ranges to move, for example 0-100,200.")
    private String slots = "";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "GROUP",
            description = "Id of the target group, as shown by 'balsa status'.")
    private int target;

    @Override
    public Integer call() throws InterruptedException {
        Change change = new Change.MoveSlots(parse(slots), target);
        boolean moves = submit(change).changes();
        if (follow(change, "; the migration continues in the background") && moves) {
            println("done; group " + target + " owns the slots");
        }
        return 0;
    }

    private static BitSet parse(String slots) {
        try {
            return Slots.parse(slots);
        } catch (IllegalArgumentException e) {
            throw new UserError(String.valueOf(e.getMessage()));
        }
    }
}
