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
                new Fault("kill", "kill -9 of a random node", Need.NOTHING, new Kill(Whom.ONE)),
                new Fault("kill-leader", "kill -9 of the leader", Need.NOTHING, new Kill(Whom.LEADER)),
                new Fault(
                        "kill-majority",
                        "kill -9 of a majority, simultaneously",
                        Need.NOTHING,
                        new Kill(Whom.MAJORITY)),
                new Fault("kill-all", "kill -9 of all nodes, simultaneously", Need.NOTHING, new Kill(Whom.ALL)),
                new Fault("pause", "SIGSTOP of the leader, a random node or a majority", Need.NOTHING, new Pause()),
                new Fault(
                        "partition-leader", "partition: isolate the leader", Need.NETWORK, new Partition(Shape.LEADER)),
                new Fault(
                        "partition-halves",
                        "partition: separate a minority from a majority",
                        Need.NETWORK,
                        new Partition(Shape.HALVES)),
                new Fault(
                        "partition-bridge",
                        "partition: two halves, with one node connected to both",
                        Need.NETWORK,
                        new Partition(Shape.BRIDGE)),
                new Fault(
                        "partition-ring",
                        "partition: each node reaches only its two neighbours",
                        Need.NETWORK,
                        new Partition(Shape.RING)),
                new Fault(
                        "partition-one-way",
                        "partition: drop the leader's outgoing or its incoming packets",
                        Need.NETWORK,
                        new Partition(Shape.ONE_WAY)),
                new Fault("loss", "drop 5 to 40 % of the packets to a node", Need.NETWORK, new BadLink(true)),
                new Fault(
                        "slow-link",
                        "limit a node's outgoing bandwidth to between 64 and 256 kbit/s",
                        Need.NETWORK,
                        new BadLink(false)),
                new Fault("transfer", "transfer leadership, twice", Need.NOTHING, new AdminCommand("FAILOVER")),
                new Fault(
                        "snapshot",
                        "take a snapshot and compact the log on all nodes",
                        Need.NOTHING,
                        new AdminCommand("BGSAVE")),
                new Fault(
                        "rolling-restart",
                        "stop (SIGTERM) and restart all nodes, one at a time",
                        Need.NOTHING,
                        new RollingRestart()),
                new Fault(
                        "disk-full",
                        "fill the disk of the leader, a random node or a majority",
                        Need.DISKS,
                        new FullDisk()),
                new Fault(
                        "disk-stall",
                        "stall writes and syncs on the leader, a random node, a majority or all nodes",
                        Need.DISKS,
                        new StalledDisk()),
                new Fault(
                        "power",
                        "power failure of the leader, a random node or a majority: unsynced data is lost",
                        Need.DISKS,
                        new PowerFailure(false)),
                new Fault(
                        "power-all",
                        "power failure of all nodes: unsynced data is lost",
                        Need.DISKS,
                        new PowerFailure(true)),
                new Fault("wipe", "kill -9 of a node, which restarts with an empty disk", Need.FILES, new WipedDisk()),
                new Fault("damage", "flip a bit in a stopped node's log or snapshot", Need.FILES, new DamagedLog()),
                new Fault(
                        "tier-full",
                        "fill the tier's disk on the leader, a random node or all nodes",
                        Need.TIER_DISKS,
                        new FullTier()),
                new Fault(
                        "tier-stall",
                        "stall writes to the tier's disk on the leader, a random node or all nodes",
                        Need.TIER_DISKS,
                        new StalledTier()),
                new Fault(
                        "tier-damage",
                        "overwrite or truncate the tier's files on a running node",
                        Need.TIER_FILES,
                        new DamagedTier()),
                new Fault(
                        "clock-jump",
                        "skew the clocks of the leader, a random node or a majority by up to an hour",
                        Need.CLOCKS,
                        new WrongClock(false)),
                new Fault(
                        "clock-strobe",
                        "toggle a clock skew on the leader, a random node or a majority every 5 to 100 ms",
                        Need.CLOCKS,
                        new WrongClock(true)),
                new Fault(
                        "proxy-kill",
                        "kill -9 of the proxy, which a third of the clients use",
                        Need.PROXY,
                        new KilledProxy()),
                new Fault(
                        "txn-kill",
                        "kill -9 of the proxy, a participant or the coordinator at a two-phase commit step",
                        Need.TRIPWIRES,
                        new AtCommitStep(true)),
                new Fault(
                        "txn-pause",
                        "pause the proxy, a participant or the coordinator at a two-phase commit step",
                        Need.TRIPWIRES,
                        new AtCommitStep(false)),
                new Fault(
                        "move-slots",
                        "migrate up to a third of the slots to one group",
                        Need.NOTHING,
                        new MovedSlots()),
                new Fault(
                        "move-kill",
                        "kill -9 of the leader of the source, the target or group 0 at a migration step",
                        Need.TRIPWIRES,
                        new AtMoveStep(Harm.KILL)),
                new Fault(
                        "move-pause",
                        "pause the leader of the source, the target or group 0 at a migration step",
                        Need.TRIPWIRES,
                        new AtMoveStep(Harm.PAUSE)),
                new Fault(
                        "move-cut",
                        "isolate the leader of the source, the target or group 0 at a migration step",
                        Need.TRIPWIRES_AND_NETWORK,
                        new AtMoveStep(Harm.CUT)),
                new Fault(
                        "cut",
                        "close all client connections, with requests in flight",
                        Need.NOTHING,
                        new CutConnections(false)),
                new Fault(
                        "half-command",
                        "each client sends part of its next command and disconnects",
                        Need.NOTHING,
                        new CutConnections(true)));
    }

    /**
     * Returns the faults with the given names. {@code partition}, {@code clock} and {@code tier} select all faults with
     * that prefix, {@code disk} all faults of the data directory, and {@code all} every fault.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    public static List<Fault> named(List<String> names) {
        List<Fault> chosen = new ArrayList<>();
        for (String name : names) {
            List<Fault> found =
                    all().stream().filter(fault -> belongs(fault, name)).toList();
            if (found.isEmpty() && !name.equals("none")) {
                throw new IllegalArgumentException("unknown fault '" + name
                        + "'; expected one of all, none, partition, clock, tier, disk, "
                        + String.join(", ", all().stream().map(Fault::name).toList()));
            }
            chosen.addAll(found);
        }
        return chosen;
    }

    private static boolean belongs(Fault fault, String name) {
        return switch (name) {
            case "all" -> true;
            case "partition", "clock", "tier" -> fault.name().startsWith(name + "-");
            case "disk" -> fault.need() == Need.DISKS || fault.need() == Need.FILES;
            // The transaction faults were released as loan-kill and loan-pause.
            default -> fault.name().equals(name.replaceFirst("^loan-", "txn-"));
        };
    }
}
