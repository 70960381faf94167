package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.disk.TierDisk;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.trial.Fault;
import dev.balsa.chaos.simulation.trial.Target;
import java.util.List;
import java.util.Objects;

/** The failures of the device that holds a node's disk tier. */
enum TierFailure implements Fault<Cluster> {
    STALL_TIER,
    FAIL_TIER_WRITES,
    DAMAGE_TIER;

    @Override
    public void inject(Cluster cluster, Target target) throws InterruptedException {
        List<Server> nodes = cluster.nodes().stream()
                .filter(node -> node.machine().device(TierDisk.class) != null)
                .toList();
        if (nodes.isEmpty()) {
            return;
        }
        List<Server> leaders = nodes.stream()
                .filter(node -> cluster.raft().leaders().contains(node.machine()))
                .toList();
        Server victim =
                target.announced(target.any(leaders.isEmpty() || target.random.nextInt(3) == 0 ? nodes : leaders));
        TierDisk disk = Objects.requireNonNull(victim.machine().device(TierDisk.class));
        switch (this) {
            case STALL_TIER -> target.until(disk.stall());
            case FAIL_TIER_WRITES -> target.until(disk.failWrites());
            case DAMAGE_TIER -> damage(cluster, victim, disk, target);
        }
    }

    /** A node that has not met the damage is killed in the end, because it could otherwise stop at any later time. */
    private static void damage(Cluster cluster, Server victim, TierDisk disk, Target target)
            throws InterruptedException {
        SimulatedProcess process = victim.process();
        if (process == null) {
            return;
        }
        process.expectIoErrors();
        process.onDeath(cluster.log().expectErrors(victim.machine()));
        disk.damage(target.random, target.any(List.of(0.05, 0.3, 1.0)));
        // The clients alone would seldom ask for a damaged record in time.
        for (Load load : cluster.loads()) {
            if (load instanceof FillerLoad filler) {
                String _ = filler.readAll();
            }
        }
        target.until(() -> {
            if (process.isAlive()) {
                process.kill();
                victim.start(0);
            }
        });
    }

    @Override
    public String toString() {
        return Fault.nameOf(this);
    }
}
