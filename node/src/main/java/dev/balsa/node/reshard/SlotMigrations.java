package dev.balsa.node.reshard;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.cluster.ClusterMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the slots of the groups that this node leads: sends those that are ordered elsewhere, gives up what has
 * stopped coming, and has the map say what is so when slots have arrived. Nobody commands it: the next leader of a
 * group does the same from what it finds. Called by one thread; what it begins runs on others.
 */
public final class SlotMigrations {
    private static final Logger LOG = LoggerFactory.getLogger(SlotMigrations.class);
    /** Looks after which nothing will come any more: its sender takes steps of seconds. */
    private static final int LOOKS_WITHOUT_PROGRESS = 30;
    /** The next step of an order begins sooner: so clients that follow the map hear of an order once. */
    private static final int CALM_LOOKS = 2;
    private static final long FIRST_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** Each doubles the rest before it is tried again, up to 16 seconds. */
    private static final int FAILURES_COUNTED = 6;

    private final List<HostedGroup> hosted;
    private final Groups groups;
    private final LongSupplier bytesPerSecond;
    private final Map<Integer, Watch> watches = new ConcurrentSkipListMap<>();
    private volatile boolean closed;

    /** A group as it was seen. Owned by one thread at a time. */
    private static final class Watch {
        private final SlotMigration sender;
        private volatile boolean busy;
        private volatile long restUntilNanos = System.nanoTime();
        private int failures;
        private long progress;
        private int looksWithoutProgress;
        private int calmLooks;
        private volatile String told = "";

        Watch(SlotMigration sender) {
            this.sender = sender;
        }
    }

    /** What a look at a group has shown. */
    private record Seen(boolean sends, SortedMap<Integer, Long> arriving, long progress, BitSet held) {
        static Seen of(SlotStates slots) {
            return new Seen(slots.outgoing() != null || !slots.orders().isEmpty(), slots.open(), slots.progress(),
                    slots.held());
        }
    }

    /**
     * @param hosted the groups that have a replica here; they come and go
     * @param bytesPerSecond that a group sends at most
     */
    public SlotMigrations(List<HostedGroup> hosted, Groups groups, LongSupplier bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
        this.hosted = hosted;
        this.groups = groups;
        hosted.forEach(this::watch);
    }

    private Watch watch(HostedGroup group) {
        return watches.computeIfAbsent(group.spec().id(), id -> {
            group.onSlots(now -> groups.owners().arrived(id, now));
            return new Watch(new SlotMigration(new HostedSource(group, groups, bytesPerSecond)));
        });
    }

    /** Called about once a second. */
    public void reconcile() {
        watches.keySet().removeIf(id -> hosted.stream().noneMatch(group -> group.spec().id() == id));
        for (HostedGroup group : hosted) {
            Watch watch = watch(group);
            boolean rests = watch.busy || System.nanoTime() - watch.restUntilNanos < 0;
            if (!rests && group.slotsVersion() != 0 && group.raft().leadership().isLeader()) {
                watch.busy = true;
                Thread.ofVirtual().name("balsa-slots-" + group.spec().id()).start(() -> reconcile(group, watch));
            }
        }
    }

    private void reconcile(HostedGroup group, Watch watch) {
        try {
            Seen seen = Groups.get(group.newest(now -> Seen.of(now.slots())));
            if (seen.sends) {
                watch.calmLooks = 0;
                watch.sender.run();
            } else if (!seen.arriving.isEmpty()) {
                watch.calmLooks = 0;
                watch.sender.rest();
                awaitArrival(group, watch, seen);
            } else {
                watch.sender.rest();
                correctMap(group, watch, seen);
            }
            watch.failures = 0;
            watch.told = "";
        } catch (IOException | RuntimeException e) {
            report(group, watch, String.valueOf(e.getMessage()));
            watch.failures = Math.min(watch.failures + 1, FAILURES_COUNTED);
            watch.restUntilNanos = System.nanoTime() + (FIRST_REST_NANOS << watch.failures);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            watch.busy = false;
        }
    }

    /** What the groups that are led here send, and what holds it up: a sentence each. Any thread may ask. */
    public List<String> doing() {
        List<String> lines = new ArrayList<>();
        for (HostedGroup group : hosted) {
            Watch watch = watches.get(group.spec().id());
            String doing = watch == null || !group.raft().leadership().isLeader() ? "" : watch.sender.doing();
            if (watch != null && !doing.isEmpty()) {
                lines.add("group " + group.spec().id() + ": " + doing
                        + (watch.told.isEmpty() ? "" : "; it was held up, and is tried again: " + watch.told));
            }
        }
        return lines;
    }

    /** What is under way goes on from its place elsewhere. */
    public void close() {
        closed = true;
    }

    private void report(HostedGroup group, Watch watch, String why) {
        if (!why.equals(watch.told) && !closed && hosted.contains(group)) {
            LOG.warn("group {}: its slots are not yet where they are to be, and it is tried again: {}",
                    group.spec().id(), why);
            watch.told = why;
        }
    }

    /** Whoever has sent them may be gone, and its next leader told to keep them. */
    private void awaitArrival(HostedGroup group, Watch watch, Seen seen) throws IOException, InterruptedException {
        watch.looksWithoutProgress = seen.progress == watch.progress ? watch.looksWithoutProgress + 1 : 0;
        watch.progress = seen.progress;
        if (watch.looksWithoutProgress > LOOKS_WITHOUT_PROGRESS) {
            for (Map.Entry<Integer, Long> arrival : seen.arriving.entrySet()) {
                Groups.get(groups.ask(group.spec().id(),
                        words("BALSA", "SLOTS", "REFUSE", arrival.getKey(), arrival.getValue())));
            }
        }
    }

    private void correctMap(HostedGroup group, Watch watch, Seen seen) throws IOException, InterruptedException {
        int id = group.spec().id();
        ClusterMap.Group row = groups.leaders().map().group(id);
        BitSet wrong = seen.held;
        if (row != null) {
            wrong = (BitSet) seen.held.clone();
            wrong.andNot(row.slotSet());
        }
        watch.calmLooks = row == null || wrong.isEmpty() ? 0 : watch.calmLooks + 1;
        if (watch.calmLooks < CALM_LOOKS) {
            return;
        }
        ClusterMap map = groups.newestMap(hosted);
        ClusterMap corrected = map.withSlots(id, seen.held);
        if (!corrected.equals(map)) {
            // If somebody else changes it now, the next look does it.
            var _ = groups.follow(corrected);
        }
        watch.calmLooks = 0;
    }
}
