package dev.balsa.node.reshard;

import dev.balsa.node.controller.ClusterClient;
import dev.balsa.node.controller.Controller;
import dev.balsa.node.controller.ControllerLoop;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.SlotMessages;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/**
 * Drives slot migration in the groups that this node leads: it exports the requested slots, aborts stalled imports, and
 * updates the map when slots have arrived.
 */
public final class SlotMigrationController implements Controller {
    /** An import is aborted after this many rounds without progress; a batch takes seconds. */
    private static final int ROUNDS_WITHOUT_PROGRESS = 30;
    /**
     * The idle rounds before the map is updated. A request's next batch starts sooner, so the map changes once per
     * request.
     */
    private static final int IDLE_ROUNDS = 2;

    private final ReplicaRegistry hosted;
    private final MetadataStore metadata;
    private final ClusterClient cluster;
    private final LongSupplier bytesPerSecond;
    private final Map<Integer, Watch> watches = new ConcurrentSkipListMap<>();

    /** The last observed state of a group. Owned by one thread at a time. */
    private static final class Watch {
        private final SlotMigration sender;
        private long progress;
        private int roundsWithoutProgress;
        private int idleRounds;

        Watch(SlotMigration sender) {
            this.sender = sender;
        }
    }

    private record Seen(boolean sends, SortedMap<Integer, Long> arriving, long progress, BitSet held) {
        static Seen of(SlotStates slots) {
            return new Seen(
                    slots.outgoing() != null || !slots.requests().isEmpty(),
                    slots.open(),
                    slots.progress(),
                    slots.held());
        }
    }

    /**
     * @param hosted the groups with a local replica, which may change
     * @param bytesPerSecond the maximum rate at which a group sends
     */
    public SlotMigrationController(ReplicaRegistry hosted, MetadataStore metadata, LongSupplier bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
        this.hosted = hosted;
        this.metadata = metadata;
        this.cluster = metadata.cluster();
        hosted.forEach(this::watch);
    }

    private Watch watch(Replica group) {
        return watches.computeIfAbsent(group.id(), id -> {
            group.onSlots(now -> cluster.leaders().owners().arrived(id, now));
            return new Watch(new SlotMigration(new HostedSource(group, cluster, bytesPerSecond)));
        });
    }

    @Override
    public long backoffMaxMillis() {
        return 16_000;
    }

    @Override
    public List<Step> reconcile(long nowMillis) {
        watches.keySet().removeIf(id -> hosted.find(id).isEmpty());
        List<Step> steps = new ArrayList<>();
        for (Replica group : hosted) {
            Watch watch = watch(group);
            if (group.slotsVersion() != 0 && group.isLeader()) {
                steps.add(cluster.scheduler().step(stepName(group), () -> step(group, watch)));
            }
        }
        return steps;
    }

    private static String stepName(Replica group) {
        return "slot migration in group " + group.id();
    }

    private void step(Replica group, Watch watch) throws IOException, InterruptedException {
        Seen seen = cluster.await(group.newest(now -> Seen.of(now.slots())));
        if (seen.sends) {
            watch.idleRounds = 0;
            watch.sender.run();
        } else if (!seen.arriving.isEmpty()) {
            watch.idleRounds = 0;
            watch.sender.rest();
            awaitArrival(group, watch, seen);
        } else {
            watch.sender.rest();
            correctMap(group, watch, seen);
        }
    }

    /** Returns one sentence for each local leader's migration, with any failure. May be called on any thread. */
    public List<String> doing(ControllerLoop loop) {
        List<String> lines = new ArrayList<>();
        for (Replica group : hosted) {
            Watch watch = watches.get(group.id());
            String doing = watch == null || !group.isLeader() ? "" : watch.sender.doing();
            if (watch != null && !doing.isEmpty()) {
                String failure = loop.failure(stepName(group));
                lines.add("group " + group.id() + ": " + doing
                        + (failure.isEmpty() ? "" : "; the last attempt failed, will retry: " + failure));
            }
        }
        return lines;
    }

    /** Aborts an import that has stalled: its source may have failed, and the next leader may have kept the slots. */
    private void awaitArrival(Replica group, Watch watch, Seen seen) throws IOException, InterruptedException {
        watch.roundsWithoutProgress = seen.progress == watch.progress ? watch.roundsWithoutProgress + 1 : 0;
        watch.progress = seen.progress;
        if (watch.roundsWithoutProgress > ROUNDS_WITHOUT_PROGRESS) {
            for (Map.Entry<Integer, Long> arrival : seen.arriving.entrySet()) {
                cluster.call(group.id(), SlotMessages.refuse(arrival.getKey(), arrival.getValue()));
            }
        }
    }

    private void correctMap(Replica group, Watch watch, Seen seen) throws IOException, InterruptedException {
        int id = group.id();
        ClusterMap.Group row = cluster.leaders().map().group(id);
        BitSet wrong = seen.held;
        if (row != null) {
            wrong = (BitSet) seen.held.clone();
            wrong.andNot(row.slotSet());
        }
        watch.idleRounds = row == null || wrong.isEmpty() ? 0 : watch.idleRounds + 1;
        if (watch.idleRounds < IDLE_ROUNDS) {
            return;
        }
        ClusterMap map = metadata.map(metadata.read());
        ClusterMap corrected = map.withSlots(id, seen.held);
        if (!corrected.equals(map)) {
            // After a conflict, the next round retries.
            var _ = metadata.compareAndSetMap(corrected);
        }
        watch.idleRounds = 0;
    }
}
