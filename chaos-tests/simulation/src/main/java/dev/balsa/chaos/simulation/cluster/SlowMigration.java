package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.node.change.Change;
import dev.balsa.node.replica.Replica;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Migrates a value that takes longer, at the rate of tiny pieces, than the target waits for a silent source. No other
 * fault may be active, and no client may flush a database.
 */
record SlowMigration(Operator operator, Target target) {
    /** The only key of its slot. Behind others, the value is small enough to wait for the fence, and is sent whole. */
    static final String KEY = "slow";

    private static final int FIELDS = 70;
    private static final int FIELD_BYTES = 2_000;
    private static final int SECONDS_MAX = 200;

    void run() throws InterruptedException {
        Cluster cluster = operator.cluster();
        // Preempted threads cause elections, and each election restarts the migration.
        target.testbed.scheduler().preempt(Integer.MAX_VALUE, 1);
        int slot = Slots.slot(Args.of(KEY), 0);
        int other = operator.groupWithout(slot);
        Server server = target.any(cluster.servers());
        // A hash with a field TTL cannot be sent in pieces.
        boolean whole = target.announced(target.random.nextInt(3) == 0);
        if (Convergence.groups(cluster).size() < 2
                || !Convergence.refusal(cluster, server, creation(whole)).isEmpty()) {
            return;
        }
        int longestBefore = cluster.raft().longestEntryBytes(Replica.name(other));
        operator.submit(new Change.MoveSlots(Slots.parse(Integer.toString(slot)), other));
        Progress.await("a large value must migrate", SECONDS_MAX, 1_000, () -> Convergence.unfinishedWork(cluster));
        // A cold value is sent whole. Tiny pieces do not scale down the largest value that a disk tier takes.
        if (!whole
                && !cluster.scenario().hasDiskTier()
                && cluster.raft().longestEntryBytes(Replica.name(other))
                        > Math.max(longestBefore, FIELDS * FIELD_BYTES)) {
            throw new Violation("a large value has migrated in one entry, whose size is limited");
        }
        operator.send(server, "DEL", KEY);
    }

    /** The values are random, because a migration compresses them. */
    private List<List<String>> creation(boolean withFieldTtl) {
        List<String> command = new ArrayList<>(List.of("HSET", KEY));
        byte[] value = new byte[FIELD_BYTES];
        for (int field = 0; field < FIELDS; field++) {
            target.random.nextBytes(value);
            command.addAll(List.of(Integer.toString(field), new String(value, StandardCharsets.ISO_8859_1)));
        }
        return withFieldTtl
                ? List.of(command, List.of("HEXPIRE", KEY, "10000000", "FIELDS", "1", "0"))
                : List.of(command);
    }
}
