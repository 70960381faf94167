package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.nemesis.Kill.Whom;
import dev.balsa.chaos.nemesis.Partition.Shape;
import java.util.ArrayList;
import java.util.List;

/** All faults by name. Stateless. */
public final class Faults {
    private Faults() {}

    public static List<Fault> all() {
        return List.of(
                new Fault("kill", "kill -9 of any node", Need.NOTHING, new Kill(Whom.ONE)),
                new Fault("kill-leader", "kill -9 of the leader", Need.NOTHING, new Kill(Whom.LEADER)),
                new Fault("kill-majority", "kill -9 of a majority, at once", Need.NOTHING, new Kill(Whom.MAJORITY)),
                new Fault("kill-all", "kill -9 of all nodes, at once", Need.NOTHING, new Kill(Whom.ALL)),
                new Fault("pause", "SIGSTOP of the leader, of any node or of a majority", Need.NOTHING, new Pause()),
                new Fault("partition-leader", "partition: the leader alone", Need.NETWORK,
                        new Partition(Shape.LEADER)),
                new Fault("partition-halves", "partition: a minority from a majority", Need.NETWORK,
                        new Partition(Shape.HALVES)),
                new Fault("partition-bridge", "partition: two halves that one node sees both of", Need.NETWORK,
                        new Partition(Shape.BRIDGE)),
                new Fault("partition-ring", "partition: each sees its two neighbours only", Need.NETWORK,
                        new Partition(Shape.RING)),
                new Fault("partition-one-way",
                        "partition: the leader is heard by nobody, but hears all; or the other way round", Need.NETWORK,
                        new Partition(Shape.ONE_WAY)),
                new Fault("loss", "5 to 40 % of the packets to a node are lost", Need.NETWORK, new BadLink(true)),
                new Fault("slow-link", "a node sends through a line of 64 to 256 kbit/s", Need.NETWORK,
                        new BadLink(false)),
                new Fault("transfer", "the leader hands over, twice", Need.NOTHING, new AdminCommand("FAILOVER")),
                new Fault("snapshot", "all nodes save a snapshot and compact", Need.NOTHING,
                        new AdminCommand("BGSAVE")),
                new Fault("rolling-restart", "all nodes stop (SIGTERM) and start, one after the other", Need.NOTHING,
                        new RollingRestart()),
                new Fault("disk-full", "no byte left on the disk of the leader, of any node or of a majority",
                        Need.DISKS, new FullDisk()),
                new Fault("disk-stall",
                        "writes and fdatasyncs of the leader, of any node, of a majority or of all stand still",
                        Need.DISKS, new StalledDisk()),
                new Fault("power", "the power of the leader, of any node or of a majority fails: what was not synced is "
                        + "lost", Need.DISKS, new PowerFailure(false)),
                new Fault("power-all", "the power of all nodes fails: what was not synced is lost", Need.DISKS,
                        new PowerFailure(true)),
                new Fault("wipe", "kill -9 of a node that comes back with an empty disk", Need.FILES, new WipedDisk()),
                new Fault("damage", "a flipped bit in a stopped node's log or snapshot", Need.FILES, new DamagedLog()),
                new Fault("clock-jump",
                        "clocks of the leader, of any node or of a majority are set wrong, by up to an hour",
                        Need.CLOCKS, new WrongClock(false)),
                new Fault("clock-strobe",
                        "clocks of the leader, of any node or of a majority jump to and fro every 5 to 100 ms",
                        Need.CLOCKS, new WrongClock(true)),
                new Fault("proxy-kill", "kill -9 of the proxy that a third of the clients go through", Need.PROXY,
                        new KilledProxy()),
                new Fault("txn-kill", "kill -9 of front, lender or home at a step of a command over several groups",
                        Need.TRIPWIRES, new AtCommitStep(true)),
                new Fault("txn-pause", "front, lender or home stands still at such a step", Need.TRIPWIRES,
                        new AtCommitStep(false)),
                new Fault("move-slots", "up to a third of the slots move to one group", Need.NOTHING, new MovedSlots()),
                new Fault("move-kill", "kill -9 of who leads source, target or group 0 at a step of a move",
                        Need.TRIPWIRES, new AtMoveStep(Harm.KILL)),
                new Fault("move-pause", "one of these stands still at such a step", Need.TRIPWIRES,
                        new AtMoveStep(Harm.PAUSE)),
                new Fault("move-cut", "one of these is cut off at such a step", Need.TRIPWIRES_AND_NETWORK,
                        new AtMoveStep(Harm.CUT)),
                new Fault("cut", "all connections of clients break, whatever is on its way", Need.NOTHING,
                        new CutConnections(false)),
                new Fault("half-command", "each client sends a part of its next command and hangs up", Need.NOTHING,
                        new CutConnections(true)));
    }

    /**
     * Those of some names; {@code partition} and {@code clock} stand for all whose names begin so, {@code disk} for all
     * that disks can do, {@code all} for everything.
     *
     * @throws IllegalArgumentException if there is none of a name
     */
    public static List<Fault> named(List<String> names) {
        List<Fault> chosen = new ArrayList<>();
        for (String name : names) {
            List<Fault> found = all().stream()
                    .filter(fault -> belongs(fault, name))
                    .toList();
            if (found.isEmpty() && !name.equals("none")) {
                throw new IllegalArgumentException("no fault '" + name + "'; there are all, none, partition, clock, "
                        + "disk, " + String.join(", ", all().stream().map(Fault::name).toList()));
            }
            chosen.addAll(found);
        }
        return chosen;
    }

    private static boolean belongs(Fault fault, String name) {
        return switch (name) {
            case "all" -> true;
            case "partition", "clock" -> fault.name().startsWith(name + "-");
            case "disk" -> fault.need() == Need.DISKS || fault.need() == Need.FILES;
            // The transaction faults were released as loan-kill and loan-pause.
            default -> fault.name().equals(name.replaceFirst("^loan-", "txn-"));
        };
    }
}
