package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.GroupCount;
import dev.balsa.node.cli.remote.SlotRequests;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code balsa cluster}: for those who look after one. */
@Command(
        name = "cluster",
        description = "For those who look after a cluster.",
        subcommands = {OkToStopCommand.class, DrainCommand.class, LeadCommand.class, RemoveNodeCommand.class,
                ReplaceCommand.class, ReplicasCommand.class, BalanceCommand.class, GroupsCommand.class,
                FinalizeUpgradeCommand.class})
public final class ClusterCommand extends Subcommand implements Runnable {
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "what about it? For example: balsa cluster ok-to-stop 2");
    }

    @Command(
            name = "move",
            sortOptions = false,
            mixinStandardHelpOptions = false,
            description = "Moves slots to another group while clients work: step by step, each with a pause of"
                    + " milliseconds for the clients of its slots.",
            footer = {
                "",
                "It goes on by itself, whoever leads the groups. 'balsa cluster cancel' ends it; the same command with",
                "the former group brings the slots back.",
                "",
                "Examples:",
                "  balsa cluster move 0-1000 --to 2 --wait 600",
                "  balsa cluster move 42,100-200 --to 0 --dry-run --addr db1:6379"
            })
    int move(
            @Parameters(paramLabel = "SLOTS", description = "Like 0-100,200.") String slots,
            @Option(names = "--to", required = true, paramLabel = "GROUP",
                    description = "Its number in 'balsa status'.") int target,
            @Option(names = "--wait", paramLabel = "SECONDS",
                    description = "Waits at most so long until they have moved.") int timeout,
            @Option(names = "--dry-run", description = "Only says what would move.") boolean dryRun,
            @Mixin AnyNode cluster)
            throws IOException, InterruptedException {
        BitSet desired = parse(slots);
        SlotRequests orders = slotRequests(cluster);
        PrintWriter out = spec.commandLine().getOut();
        if (dryRun) {
            List<String> plan = orders.plan(desired, target);
            (plan.isEmpty() ? List.of("nothing: group " + target + " has them") : plan).forEach(out::println);
            out.flush();
            return 0;
        }
        ConnectOptions access = cluster.access();
        new GroupCount(() -> cluster.report(access), access).requireCalm();
        int count = orders.give(desired, target);
        out.println(count == 0 ? "nothing to do: group " + target + " has them"
                : count + " slots are on their way to group " + target + "; 'balsa cluster cancel' ends that");
        out.flush();
        if (count > 0 && timeout > 0) {
            awaitMoved(orders, timeout, out);
        }
        return 0;
    }

    @Command(name = "cancel", description = "Ends all moves of slots, and a change of the number of"
            + " groups; what has moved stays where it is.")
    int cancel(
            @Option(names = "--wait", paramLabel = "SECONDS",
                    description = "Waits at most so long until steps that are under way have ended.") int timeout,
            @Option(names = "--dry-run", description = "Only says what would end.") boolean dryRun,
            @Mixin AnyNode cluster)
            throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        GroupCount groups = new GroupCount(() -> cluster.report(access), access);
        SlotRequests orders = slotRequests(cluster);
        if (dryRun) {
            List<String> plan = Stream.concat(groups.underWay().stream(), orders.underWay().stream()).toList();
            (plan.isEmpty() ? List.of("nothing: no slots are moving") : plan).forEach(this::say);
            return 0;
        }
        groups.cancel();
        orders.cancel();
        say("no more slots will move; the command that ordered them has them go on");
        if (timeout > 0) {
            awaitMoved(orders, timeout, spec.commandLine().getOut());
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

    private static SlotRequests slotRequests(AnyNode cluster) {
        ConnectOptions access = cluster.access();
        return new SlotRequests(() -> cluster.report(access), access);
    }

    private static void awaitMoved(SlotRequests orders, int timeout, PrintWriter out)
            throws IOException, InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        boolean moved = orders.await(until, left -> {
            out.println(left == 0 ? "all have arrived; clients are told" : left + " slots are left");
            out.flush();
        });
        if (!moved) {
            throw new UserError("after " + timeout + " s it is still under way; it goes on by itself");
        }
    }
}
