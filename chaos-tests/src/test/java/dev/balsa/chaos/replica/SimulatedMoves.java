package dev.balsa.chaos.replica;

import static dev.balsa.proto.resp.RequestBytes.request;
import static dev.balsa.proto.resp.RequestBytes.words;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.testkit.FakeRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Requests and cancels slot migrations while values of all types change. Messages between groups are delayed, reordered
 * or lost. At each ownership transfer the target must hold the same data as the source.
 */
final class SimulatedMoves implements Simulation.Doings, AutoCloseable {
    private static final int LOOK_MILLIS = 10;

    private final Random random;
    private final List<SimulatedGroup> groups;
    private final ClusterMap map;
    private final Map<SimulatedReplica, SimulatedSource> sources = new LinkedHashMap<>();
    private final ArrayDeque<Message> messages = new ArrayDeque<>();
    private final List<String> wrong = new ArrayList<>();
    private final LargeWrites writes;
    private double loss;
    private boolean sending;
    private int handovers;
    private int commandsBehind;

    private record Message(long dueMillis, Runnable delivery) {}

    SimulatedMoves(Random random, List<SimulatedGroup> groups) {
        this.random = random;
        this.groups = groups;
        this.writes = new LargeWrites(random);
        int count = groups.size();
        this.map = new ClusterMap(1, List.of(), IntStream.range(0, count).mapToObj(id -> new ClusterMap.Group(id,
                List.of(new SlotRange(id * Slots.COUNT / count, (id + 1) * Slots.COUNT / count - 1)), List.of()))
                .toList());
        // Clients may contact any group, so each group must know its slots from the start.
        List<CompletableFuture<RespReply>> first = new ArrayList<>();
        groups.forEach(SimulatedGroup::millisecond);
        for (ClusterMap.Group row : map.groups()) {
            first.add(submit(leader(row.id()), words("BALSA", "SLOTS", "END", Slots.text(row.slotSet()))));
        }
        int home = Objects.requireNonNull(map.groupOf(LargeWrites.SLOT)).id();
        writes.first().forEach(words -> first.add(submit(leader(home), words)));
        while (!first.stream().allMatch(CompletableFuture::isDone)) {
            groups.forEach(SimulatedGroup::millisecond);
        }
        first.forEach(CompletableFuture::join);
        loss = random.nextInt(3) * 0.01;
    }

    ClusterMap map() {
        return map;
    }

    long nowMillis() {
        return groups.getFirst().nowMillis();
    }

    /** Returns the number of times that a target became the owner of slots. */
    int handovers() {
        return handovers;
    }

    /** Returns the number of ownership transfers whose last batch held commands that had changed a large value. */
    int commandsBehind() {
        return commandsBehind;
    }

    @Override
    public void millisecond(boolean busy) {
        while (!messages.isEmpty() && messages.getFirst().dueMillis <= nowMillis()) {
            messages.removeFirst().delivery.run();
        }
        loss = busy ? loss : 0;
        if (busy) {
            operate();
        }
        if (nowMillis() % LOOK_MILLIS == 0) {
            poll();
        }
        sending = false;
        sources.values().forEach(source -> sending |= source.millisecond());
    }

    private void operate() {
        int any = random.nextInt(groups.size());
        if (random.nextInt(80) == 0) {
            // Choose slots around existing keys.
            int slot = random.nextBoolean() ? LargeWrites.SLOT
                    : slotOf("counter:" + random.nextInt(SimulatedClient.KEYS));
            String slots = Math.max(0, slot - random.nextInt(3)) + "-"
                    + Math.min(Slots.COUNT - 1, slot + random.nextInt(3));
            map.groups().stream().filter(row -> row.id() != any)
                    .forEach(row -> sendAsync(row.id(), words("BALSA", "SLOTS", "ORDER", "", any, slots)));
        } else if (random.nextInt(400) == 0) {
            sendAsync(any, words("BALSA", "SLOTS", "CANCEL"));
        } else if (random.nextInt(3) == 0) {
            for (int id = 0; id < groups.size(); id++) {
                if (leader(id).group().state().slots().holds(LargeWrites.SLOT)) {
                    sendAsync(id, writes.next());
                }
            }
        }
    }

    private static int slotOf(String key) {
        return Slots.slot(key.getBytes(StandardCharsets.US_ASCII), 0, key.length());
    }

    private void poll() {
        for (int id = 0; id < groups.size(); id++) {
            int group = id;
            for (SimulatedReplica replica : groups.get(id).replicas()) {
                if (replica.isUp()) {
                    sources.computeIfAbsent(replica, _ -> new SimulatedSource(group, replica, this)).poll();
                }
            }
            if (random.nextInt(50) == 0) {
                // A target abandons a migration that appears to have stalled, possibly wrongly.
                leader(id).group().state().slots().open()
                        .forEach((source, attempt) -> sendAsync(group,
                                words("BALSA", "SLOTS", "REFUSE", source, attempt)));
            }
        }
    }

    @Override
    public boolean goOn() {
        return sending || !messages.isEmpty()
                || IntStream.range(0, groups.size()).anyMatch(id -> leader(id).group().state().slots().isMigrating());
    }

    /** Returns a replica that believes it is the leader, or else any replica. */
    private SimulatedReplica leader(int group) {
        List<SimulatedReplica> all = groups.get(group).replicas();
        List<SimulatedReplica> leading = all.stream().filter(one -> one.isUp() && one.group().leads()).toList();
        List<SimulatedReplica> among = leading.isEmpty() ? all : leading;
        return among.get(random.nextInt(among.size()));
    }

    private void sendAsync(int group, List<byte[]> words) {
        var _ = submit(leader(group), words);
    }

    private static CompletableFuture<RespReply> submit(SimulatedReplica to, List<byte[]> words) {
        CompletableFuture<RespReply> answer = new CompletableFuture<>();
        Args args = request(words);
        if (to.isUp()) {
            var spec = Objects.requireNonNull(Commands.TABLE.find(args)).spec();
            to.group().submit(new FakeRequest(to.group().loop(), spec) {
                @Override
                public void reply(byte[] bytes, int offset, int length) {
                    if (bytes[offset] == '-') {
                        ended(text(bytes, offset, length));
                    } else {
                        answer.complete(RespReply.parse(bytes, offset, offset + length));
                    }
                }

                @Override
                protected void ended(String outcome) {
                    answer.completeExceptionally(new IOException(outcome));
                }
            }, args);
        }
        return answer;
    }

    /** Sends a command from a migration source to a group. */
    CompletableFuture<RespReply> send(SimulatedReplica from, int group, List<byte[]> words) {
        CompletableFuture<RespReply> answer = new CompletableFuture<>();
        Args args = request(words);
        commandsBehind += args.is(1, "SLOTRUN") && args.count() > 5 + 4 * LargeWrites.KEYS.size()
                && from.group().state().slots().outgoing() != null ? 1 : 0;
        // The source's data while the slots are frozen.
        Map<String, String> sent = args.count() > 2 && args.is(2, "OWN") ? leaving(from.group().state()) : null;
        Message message = new Message(nowMillis() + random.nextInt(3), () -> {
            SimulatedReplica to = leader(group);
            var _ = submit(to, words).whenComplete((reply, failure) -> {
                if (sent != null && reply instanceof RespReply.Simple(String outcome) && outcome.equals("OWNED")) {
                    compare(sent, to.group().state());
                }
                if (random.nextDouble() >= loss) {
                    var _ = failure == null ? answer.complete(reply) : answer.completeExceptionally(failure);
                }
            });
        });
        if (random.nextDouble() < loss) {
            messages.addFirst(message);
        } else if (random.nextDouble() >= loss) {
            messages.addLast(message);
        }
        return answer;
    }

    private static Map<String, String> leaving(ReplicaState source) {
        return source.slots().isLeaving(LargeWrites.SLOT) ? LargeWrites.contents(source) : Map.of();
    }

    /** Called when the target has applied OWN and no later entry. */
    private void compare(Map<String, String> sent, ReplicaState target) {
        handovers++;
        Map<String, String> there = sent.isEmpty() ? sent : LargeWrites.contents(target);
        sent.forEach((key, content) -> {
            // The clocks are skewed, so a key that is about to expire may have expired at the target.
            if (!content.equals(there.get(key)) && !content.equals(LargeWrites.DIES_SOON)) {
                wrong.add(key + " was " + content + " and has become " + there.get(key));
            }
        });
    }

    /** Asserts that replicas are equal, each slot is in one group, and no migration has changed a value. */
    void assertWhole() {
        assertThat(wrong).isEmpty();
        assertThat(goOn()).as("slots are still moving").isFalse();
        BitSet all = new BitSet();
        for (SimulatedGroup group : groups) {
            assertThat(group.replicas().stream().map(SimulatedReplica::digest).distinct()).hasSize(1);
            BitSet held = group.replicas().getFirst().group().state().slots().held();
            assertThat(all.intersects(held)).as("a slot is in two groups").isFalse();
            all.or(held);
        }
        assertThat(all.cardinality()).isEqualTo(Slots.COUNT);
    }

    @Override
    public void close() {
        sources.values().forEach(SimulatedSource::end);
    }
}
