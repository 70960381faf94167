package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.search.IndexInfo;
import dev.balsa.proxy.testkit.FakeRequest;
import io.netty.channel.DefaultEventLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A key in a migrating slot is in exactly one group at all times, and late commands are skipped on every replica. */
final class SlotMigrationStateTest {
    /** The slot of the key "a". */
    private static final String SLOT = "15495";

    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final Group source = new Group();
    private final Group target = new Group();

    @TempDir
    Path directory = Path.of("");

    private final class Group {
        final ReplicaState state = new ReplicaState(new Keyspace(2, 1L << 30, true));
        final EntryRunner runner = new EntryRunner(state, new LongReplies(loop), (_, _, _) -> {}, () -> 0);
        long index;

        void apply(String... commands) {
            applyUnder(state.slots().version(), commands);
        }

        /** @param version the slots version that the leader knew when it accepted the commands */
        void applyUnder(int version, String... commands) {
            apply(
                    version,
                    List.of(commands).stream()
                            .map(command -> Args.of(command.split(" ", -1)))
                            .toList());
        }

        void apply(int version, List<Args> commands) {
            EntryWriter entry = new EntryWriter();
            entry.reset();
            entry.slotsVersion(version);
            entry.waits();
            commands.forEach(command -> entry.append(command, 0));
            runner.apply(++index, 1, entry.finish(1_000, 0));
        }

        long size() {
            return state.keyspace().database(0).size();
        }

        String get(String key) {
            byte[] bytes = key.getBytes(StandardCharsets.US_ASCII);
            Database database = state.keyspace().database(0);
            long ref = database.find(bytes, 0, bytes.length);
            return ref == Keyspace.MISSING ? "" : Long.toString(database.integer(ref));
        }
    }

    @AfterEach
    void close() {
        source.state.close();
        target.state.close();
        var _ = loop.shutdownGracefully();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Runs the migration up to the last piece. */
    private void copy() {
        source.apply("SET a 1", "SET b 2");
        source.apply("BALSA SLOTS ORDER 0-16383 1 " + SLOT);
        target.apply(0, List.of(Args.of("BALSA", "SLOTIN", "TAKE", "", "0", "7", "1", SLOT)));
        byte[] key = bytes("a");
        Database from = source.state.keyspace().database(0);
        List<byte[]> put = new ArrayList<>();
        for (String word : "BALSA SLOTIN PUT 0 7 1 0 a 0".split(" ", -1)) {
            put.add(bytes(word));
        }
        put.add(DumpPayload.dump(from, from.find(key, 0, key.length)));
        target.apply(target.state.slots().version(), List.of(Args.of(put.toArray(byte[][]::new))));
    }

    @ParameterizedTest
    @CsvSource({"V3, ''", "V4, 1"})
    void the_time_of_a_source_expires_only_its_own_keys_from_version_4_on(ClusterVersion version, String other) {
        target.state.raiseVersion(version);
        source.apply("SET a 1");
        Database from = source.state.keyspace().database(0);
        byte[] value = DumpPayload.dump(from, from.find(bytes("a"), 0, 1));
        // "b" is in slot 3300. Both keys expire at 2,000, which only the time of group 2 has passed.
        for (String[] arrival : new String[][] {{"0", "a", SLOT}, {"2", "b", "3300"}}) {
            target.apply("BALSA SLOTIN TAKE  " + arrival[0] + " 7 1 " + arrival[2]);
            List<byte[]> put =
                    RequestBytes.words("BALSA", "SLOTIN", "PUT", arrival[0], 7, 1, 0, arrival[1], 2_000, value);
            target.apply(target.state.slots().version(), List.of(Args.of(put.toArray(byte[][]::new))));
        }

        target.apply("BALSA SLOTS OWN 2 7 2 0 3000", "BALSA SLOTS OWN 0 7 2 0 1500");

        assertThat(target.state.slots().held().cardinality()).isEqualTo(2);
        assertThat(target.get("b")).isEmpty();
        assertThat(target.get("a")).isEqualTo(other);
    }

    @Test
    void a_group_answers_for_all_groups_only_while_it_holds_every_slot() {
        List<String> outcomes = new ArrayList<>();
        Args size = Args.of("DBSIZE");
        FakeRequest request = new FakeRequest(
                loop, Objects.requireNonNull(Commands.TABLE.find(size)).spec()) {
            @Override
            public boolean assumesOneGroup() {
                return true;
            }

            @Override
            protected void ended(String outcome) {
                outcomes.add(outcome);
            }
        };
        copy();
        assertThat(Refusals.rejectIfNotOwned(request, size, source.state)).isFalse();

        source.apply("BALSA SLOTS FENCE 7 1 " + SLOT, "BALSA SLOTS GIVEN 7");
        assertThat(Refusals.rejectIfNotOwned(request, size, source.state)).isTrue();
        assertThat(outcomes).containsExactly("not executed");
    }

    @Test
    void a_key_moves_and_is_seen_in_one_group_only() {
        copy();
        assertThat(target.size()).isZero();
        source.apply("BALSA SLOTS FENCE 7 1 " + SLOT);
        target.apply("BALSA SLOTS OWN 0 7 2 5 1000");
        source.apply("BALSA SLOTS GIVEN 7");
        assertThat(source.size()).isEqualTo(1);
        assertThat(target.get("a")).isEqualTo("1");
        assertThat(target.state.marks().nextId()).isEqualTo(5);
        while (source.state.keyspace().reclaim(10)) {
            assertThat(source.size()).isEqualTo(1);
        }
        assertThat(source.state.slots().requests()).isEmpty();
    }

    @Test
    void commands_after_the_fence_are_skipped_even_if_they_were_admitted_earlier() {
        copy();
        int before = source.state.slots().version();
        source.apply("BALSA SLOTS FENCE 7 1 " + SLOT, "SET a 3", "SET b 3");
        source.applyUnder(before, "SET a 4", "FLUSHALL", "SET b 4", "BALSA EXEC 0 0 3 SET b 5 0 3 SET a 5");
        assertThat(source.get("a")).isEqualTo("1");
        assertThat(source.get("b")).isEqualTo("4");
        target.apply("BALSA SLOTS REFUSE 0 7", "BALSA SLOTS OWN 0 7 2 5 1000");
        assertThat(target.size()).isZero();
        source.apply("BALSA SLOTS KEPT 7", "SET a 6");
        assertThat(source.get("a")).isEqualTo("6");
    }

    @ParameterizedTest
    @CsvSource({"V3, false", "V4, true"})
    void a_blocked_move_keeps_its_element_if_the_destination_is_fenced(ClusterVersion version, boolean kept) {
        source.state.raiseVersion(version);
        source.apply("BALSA SLOTS ORDER 0-16383 1 " + SLOT, "BRPOPLPUSH b a 0");
        assertThat(source.state.waiters().size()).isOne();

        source.apply("BALSA SLOTS FENCE 7 1 " + SLOT, "RPUSH b x");

        assertThat(source.state.waiters().size()).isZero();
        assertThat(source.state.keyspace().database(0).find(bytes("b"), 0, 1) != Keyspace.MISSING)
                .isEqualTo(kept);
    }

    @Test
    void a_flush_aborts_incoming_migrations() {
        copy();
        target.apply("FLUSHALL", "BALSA SLOTS OWN 0 7 2 5 1000");
        assertThat(target.state.slots().held().isEmpty()).isTrue();
    }

    @Test
    void a_replica_that_was_restored_in_the_middle_is_the_same() throws IOException {
        copy();
        source.apply("BALSA SLOTS FENCE 7 1 " + SLOT);
        for (Group group : List.of(source, target)) {
            try (StateSnapshot view = group.state.snapshot()) {
                SnapshotFiles.write(directory, view, new SnapshotFiles.SaveOptions(0, 0, true, Long.MAX_VALUE));
            }
            try (ReplicaState restored = new ReplicaState(new Keyspace(2, 1L << 30, true))) {
                restored.keyspace().time(SnapshotFiles.load(directory, restored), 1_000);
                assertThat(digest(restored)).isEqualTo(digest(group.state));
                assertThat(restored.slots().toBytes())
                        .isEqualTo(group.state.slots().toBytes());
            }
        }
    }

    @Test
    void a_replica_that_restarts_in_the_middle_indexes_the_keys_that_have_arrived() throws IOException {
        source.apply("HSET a text tea");
        Database from = source.state.keyspace().database(0);
        byte[] value = DumpPayload.dump(from, from.find(bytes("a"), 0, 1));
        target.state.raiseVersion(ClusterVersion.NEWEST);
        target.apply("FT.CREATE i SCHEMA text TEXT", "BALSA SLOTIN TAKE  0 7 1 " + SLOT);
        List<byte[]> put = RequestBytes.words("BALSA", "SLOTIN", "PUT", 0, 7, 1, 0, "a", 0, value);
        target.apply(target.state.slots().version(), List.of(Args.of(put.toArray(byte[][]::new))));
        try (StateSnapshot view = target.state.snapshot()) {
            SnapshotFiles.write(directory, view, new SnapshotFiles.SaveOptions(0, 0, true, Long.MAX_VALUE));
        }

        Group restarted = new Group();
        try (ReplicaState state = restarted.state) {
            state.keyspace().time(SnapshotFiles.load(directory, state), 1_000);
            // The scan ends while the slot is still hidden.
            finishIndexing(state);
            restarted.apply("BALSA SLOTS OWN 0 7 2 0 1000");
            finishIndexing(state);

            assertThat(state.slots().holds(Integer.parseInt(SLOT))).isTrue();
            assertThat(state.indexes().index("i").counts().get(IndexInfo.DOCUMENTS))
                    .isEqualTo(1);
        }
    }

    private static void finishIndexing(ReplicaState state) {
        while (state.indexes().hasWork()) {
            state.indexes().step();
        }
    }

    private static String digest(ReplicaState state) {
        try (StateSnapshot view = state.snapshot()) {
            return view.digest().toString();
        }
    }

    @Test
    void without_moves_a_snapshot_says_nothing_of_slots() {
        source.apply("SET a 1");
        try (StateSnapshot view = source.state.snapshot()) {
            assertThat(view.section(SlotStates.FIELD)).isEmpty();
        }
        assertThat(source.state.slots().holds(Integer.parseInt(SLOT))).isTrue();
    }
}
