package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.ChangeProgress;
import dev.balsa.node.cli.remote.SlotRequests;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
final class MoveCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "SLOTS", description = "Slots and slot ranges to move, for example 0-100,200.")
    private String slots = "";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "GROUP",
            description = "Id of the target group, as shown by 'balsa status'.")
    private int target;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait up to this many seconds until the slots have moved.")
    private int timeout;

    @Option(names = "--dry-run", description = "Show which slots would move, without changing anything.")
    private boolean dryRun;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Override
    public Integer call() throws IOException, InterruptedException {
        BitSet desired = parse(slots);
        ConnectOptions access = cluster.access();
        SlotRequests orders = new SlotRequests(() -> cluster.again(access), access);
        if (dryRun) {
            List<String> plan = orders.plan(desired, target);
            (plan.isEmpty() ? List.of("nothing to do: group " + target + " already owns these slots") : plan)
                    .forEach(this::say);
            return 0;
        }
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        int count = orders.give(desired, target);
        say(
                count == 0
                        ? "nothing to do: group " + target + " already owns these slots"
                        : count + " slots are moving to group " + target
                                + "; 'balsa cluster cancel' stops the migration");
        if (timeout > 0 && !orders.await(desired, target, until, new ChangeProgress(this::say))) {
            throw new UserError("timeout after " + timeout + " s; the migration continues in the background");
        }
        if (timeout > 0 && count > 0) {
            say("done; group " + target + " owns the slots");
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
