package dev.balsa.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.backup.origin.BackupCluster;
import dev.balsa.node.backup.origin.BackupPeer;
import dev.balsa.node.backup.origin.BufferSpace;
import dev.balsa.node.backup.origin.ChangeBuffer;
import dev.balsa.node.backup.origin.Cut;
import dev.balsa.node.backup.origin.GroupChange;
import dev.balsa.node.backup.origin.MarkQueue;
import dev.balsa.node.state.SlotStates;
import dev.balsa.testkit.RawClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Five nodes whose groups are lists of entries, with real buffers and real slot states. Key i is a counter in slot i.
 * Replicas lag, and each group has its own clock.
 */
final class ModelCluster {
    static final int NODES = 5;
    static final int KEYS = 12;

    /** The state after each change, by time. */
    final TreeMap<Long, State> history = new TreeMap<>();

    final List<Node> nodes = new ArrayList<>();
    /** 2026-01-01T00:00:00Z. */
    long millis = 1_767_225_600_000L;

    Owner owner = new Owner("first", 0, "", millis);
    /** Runs between the steps of a full backup. */
    Runnable meanwhile = () -> {};

    private final Random random;
    private final TreeMap<Integer, Group> groups = new TreeMap<>();
    private final TreeMap<Integer, Long> values = new TreeMap<>();
    private List<String> users = List.of("user default on");
    private int nextGroup;

    record State(Map<Integer, Long> values, List<String> users) {}

    ModelCluster(Random random, Path directory) {
        this.random = random;
        for (int i = 0; i < NODES; i++) {
            nodes.add(new Node(directory.resolve("node" + i)));
        }
        for (int i = 0; i < 4; i++) {
            addGroup();
        }
        for (int key = 0; key < KEYS; key++) {
            migrate(key, any(groups.values()));
        }
        changed();
    }

    private <T> T any(Collection<T> items) {
        return List.copyOf(items).get(random.nextInt(items.size()));
    }

    private void changed() {
        history.put(++millis, new State(new TreeMap<>(values), users));
    }

    private Group groupOf(int key) {
        return groups.values().stream()
                .filter(group -> group.slots.holds(key))
                .findFirst()
                .orElseThrow();
    }

    void write() {
        int key = random.nextInt(KEYS);
        long number = 1L + random.nextInt(1_000_000);
        boolean sets = random.nextInt(4) == 0;
        values.merge(key, number, (old, _) -> sets ? number : old + number);
        groupOf(key).append(RawClient.frame(sets ? "SET" : "INCRBY", "" + key, "" + number), Map.of());
        changed();
    }

    void changeUsers() {
        users = List.of("user default on", "user u" + millis + " on");
        changed();
    }

    void addGroup() {
        Group group = new Group(nextGroup++);
        groups.put(group.id, group);
        groups.firstEntry().getValue().append(new byte[0], Map.of());
    }

    void removeGroup() {
        if (groups.size() > 2) {
            Group group = any(groups.tailMap(1).values());
            group.slots.held().stream()
                    .forEach(key -> migrate(key, groups.firstEntry().getValue()));
            for (Node node : group.members) {
                ChangeBuffer buffer = node.catchUp(group);
                buffer.advance(Long.MAX_VALUE);
                buffer.stop();
            }
            groups.remove(group.id);
            groups.firstEntry().getValue().append(new byte[0], Map.of());
        }
    }

    void migrate() {
        migrate(random.nextInt(KEYS), any(groups.values()));
    }

    private void migrate(int key, Group target) {
        Group source = groupOf(key);
        if (source != target) {
            BitSet slot = BitSet.valueOf(new long[] {1L << key});
            long attempt = source.slots.lastFenced() + 1;
            assertThat(target.slots.take(source.id, attempt, source.slots.nextEpoch(slot), slot))
                    .isTrue();
            source.append(new byte[0], Map.of());
            assertThat(source.slots.fence(attempt, target.id, slot)).isTrue();
            target.append(new byte[0], Map.of(source.id, attempt));
            assertThat(target.slots.own(source.id, attempt)).isEqualTo(SlotStates.Outcome.OWNED);
            assertThat(source.slots.given(attempt)).isTrue();
        }
    }

    /**
     * Replaces the last entries of all logs, as a recovery or the restore of a disk image does.
     *
     * @param recovery whether the cluster knows of it
     */
    void loseWrites(boolean recovery) {
        if (recovery) {
            owner = new Owner(owner.cluster(), owner.generation() + 1, "r" + millis, owner.createdMillis());
        }
        values.replaceAll((_, value) -> value / 2);
        for (Group group : groups.values()) {
            group.log
                    .subList(Math.max(0, group.log.size() - 3), group.log.size())
                    .clear();
        }
        nodes.forEach(Node::restart);
        changed();
    }

    private final class Group {
        final int id;
        final long skew = random.nextInt(-3_000, 3_000);
        final SlotStates slots = new SlotStates();
        final List<GroupChange> log = new ArrayList<>();
        final List<Node> members;

        Group(int id) {
            this.id = id;
            slots.begin(BitSet.valueOf(new long[] {id == 0 ? (1L << KEYS) - 1 : 0}));
            members = IntStream.range(0, id == 0 ? NODES : 3)
                    .mapToObj(i -> nodes.get((2 * id + i) % NODES))
                    .toList();
            members.forEach(node -> node.begin(this));
        }

        long logMillis() {
            return log.isEmpty() ? 0 : log.getLast().logMillis();
        }

        void append(byte[] commands, Map<Integer, Long> awaited) {
            log.add(new GroupChange(
                    log.size() + 1,
                    Math.max(logMillis(), millis + skew),
                    slots.lastFenced(),
                    awaited,
                    ByteBuffer.wrap(commands)));
            members.stream().filter(_ -> random.nextBoolean()).forEach(node -> node.catchUp(this));
        }

        byte[] rdb() {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            file.writeBytes("REDIS0010\376\0".getBytes(StandardCharsets.ISO_8859_1));
            values.forEach((key, value) -> {
                if (slots.holds(key)) {
                    file.write(0);
                    for (String text : List.of("" + key, "" + value)) {
                        file.write(text.length());
                        file.writeBytes(text.getBytes(StandardCharsets.ISO_8859_1));
                    }
                }
            });
            file.write(0xff);
            file.writeBytes(new byte[8]);
            return file.toByteArray();
        }
    }

    final class Node implements BackupPeer, BackupCluster {
        final BufferSpace space;
        MarkQueue marks = new MarkQueue();
        boolean up = true;
        private final Map<Integer, ChangeBuffer> buffers = new TreeMap<>();
        private final Map<Long, byte[]> views = new TreeMap<>();

        Node(Path directory) {
            space = new BufferSpace(directory, 1 << 20, 0, Runnable::run);
            space.limit(1 << 20);
        }

        /** Starts from snapshots, and so without any earlier change. */
        void restart() {
            up = true;
            marks = new MarkQueue();
            buffers.values().forEach(buffer -> buffer.release(Long.MAX_VALUE));
            buffers.clear();
            groups.values().stream()
                    .filter(group -> group.members.contains(this))
                    .forEach(this::begin);
        }

        private void begin(Group group) {
            buffers.computeIfAbsent(group.id, _ -> new ChangeBuffer(space)).start(group.log.size(), group.logMillis());
        }

        private ChangeBuffer catchUp(Group group) {
            ChangeBuffer buffer = Objects.requireNonNull(buffers.get(group.id));
            group.log.subList((int) buffer.last(), group.log.size()).forEach(buffer::append);
            return buffer;
        }

        private void requireUp() throws IOException {
            if (!up) {
                throw new IOException("connection refused");
            }
        }

        @Override
        public ChangeBuffer.@Nullable Batch changes(int id, long after, long until) throws IOException {
            requireUp();
            ChangeBuffer buffer = buffers.get(id);
            Group group = groups.get(id);
            if (buffer != null && group != null && buffer.isBefore(Math.min(after + 1, until))) {
                catchUp(group);
            }
            return buffer == null ? null : buffer.read(after, until);
        }

        @Override
        public View open(int id) throws IOException {
            requireUp();
            meanwhile.run();
            Group group = Objects.requireNonNull(groups.get(id));
            views.put((long) id, group.rdb());
            return new View(id, group.log.size(), ByteBuffer.wrap(group.slots.toBytes()));
        }

        @Override
        public long save(long view) {
            return Objects.requireNonNull(views.get(view)).length;
        }

        @Override
        public byte[] read(long view, long offset) {
            byte[] file = Objects.requireNonNull(views.get(view));
            return Arrays.copyOfRange(file, (int) offset, (int) Math.min(file.length, offset + 20));
        }

        @Override
        public void close(long view) {
            views.remove(view);
        }

        @Override
        public Owner owner() {
            return owner;
        }

        @Override
        public String history() {
            return owner.recovery();
        }

        @Override
        public Set<Integer> groups() {
            return groups.keySet();
        }

        @Override
        public List<BackupPeer> peers(int id) {
            Group group = groups.get(id);
            List<BackupPeer> peers = new ArrayList<>(group == null ? nodes : group.members);
            Collections.shuffle(peers, random);
            return peers;
        }

        @Override
        public Cut cut() {
            TreeMap<Integer, Long> indexes = new TreeMap<>();
            groups.forEach((id, group) -> indexes.put(id, (long) group.log.size()));
            return new Cut(++millis, indexes);
        }

        @Override
        public void announce(Cut cut, @Nullable Cut archived) {
            for (Node node : nodes) {
                // A busy node misses a cut.
                if (node == this || cut.millis() / 1_000 % 7 != 0) {
                    node.marks.add(cut, users);
                }
                if (archived != null) {
                    node.marks.release(archived);
                    node.buffers.forEach(
                            (id, buffer) -> buffer.release(archived.indexes().getOrDefault(id, 0L)));
                }
            }
        }

        @Override
        public List<String> users() {
            return users;
        }

        @Override
        public void pause() {
            millis++;
        }
    }
}
