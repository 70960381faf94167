package dev.balsa.node.changefeed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.replica.EntryRunner;
import dev.balsa.node.replica.LongReplies;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import io.netty.channel.DefaultEventLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The feeds of two groups while slot 15495, that of the tag {a}, migrates from group 0 to group 1. */
class FeedHandoverTest {
    private static final String SLOT = "15495";
    private static final String ARRIVED = "BALSA ARRIVED balsa:feed:group:0 7 " + SLOT;
    private static final String DEPARTED = "BALSA DEPARTED balsa:feed:group:1 7 " + SLOT;

    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final Group source = new Group(0, "0-16383");
    private final Group target = new Group(1, "");

    private final class Group {
        final ReplicaState state = new ReplicaState(new Keyspace(2, 1L << 30, true));
        final EntryRunner runner = new EntryRunner(state, new LongReplies(loop), (_, _, _) -> {}, () -> 0);
        final FeedLog log = new FeedLog();
        final FeedRecorder recorder;
        final int id;
        long read;

        Group(int id, String slots) {
            this.id = id;
            recorder = new FeedRecorder(() -> state, runner::appliedIndex, Slots.parse(slots), log, () -> {});
            state.raiseVersion(ClusterVersion.V3);
            log.keep(1 << 20);
            recorder.start();
            runner.listeners().add(recorder);
        }

        void apply(long millis, String... commands) {
            apply(
                    millis,
                    Stream.of(commands)
                            .map(command -> Args.of(command.split(" ", -1)))
                            .toList());
        }

        void apply(long millis, List<Args> commands) {
            EntryWriter entry = new EntryWriter();
            entry.reset();
            entry.slotsVersion(state.slots().version());
            commands.forEach(command -> entry.append(command, 0));
            runner.apply(runner.appliedIndex() + 1, 1, entry.finish(millis, 0));
        }

        /** Returns the changes since the last call. */
        List<String> changes() {
            List<String> changes = new ArrayList<>();
            log.read(read, Long.MAX_VALUE, new FeedLog.Reader() {
                @Override
                public boolean entry(long index) {
                    return true;
                }

                @Override
                public void change(int number, long millis, int database, String slots, Args command) {
                    changes.add(IntStream.range(0, command.count())
                            .mapToObj(command::text)
                            .collect(Collectors.joining(" ", "", slots.isEmpty() ? "" : " in " + slots)));
                }
            });
            read = log.newest();
            return changes;
        }

        FeedStatus status() {
            return FeedStatus.of(id, recorder.slots(), state.slots(), log);
        }
    }

    @AfterEach
    void close() {
        source.state.close();
        target.state.close();
        var _ = loop.shutdownGracefully();
    }

    /** Writes keys at time 1000 and fences their slot. Returns the OWN that carries them. */
    private Args fence(String... writes) {
        source.apply(1_000, writes);
        source.apply(1_000, "BALSA SLOTS ORDER 0-16383 1 " + SLOT);
        var _ = source.changes();
        target.apply(1_000, "BALSA SLOTIN TAKE  0 7 1 " + SLOT, "FUNCTION FLUSH");
        source.apply(1_000, "BALSA SLOTS FENCE 7 1 " + SLOT);
        List<byte[]> own = InternalCommand.SLOTS.words("OWN", 0, 7, 1, 5, 1_000);
        Database from = source.state.keyspace().database(0);
        for (String name : Stream.of(writes)
                .map(write -> write.split(" ", -1)[1])
                .distinct()
                .toList()) {
            byte[] key = name.getBytes(StandardCharsets.US_ASCII);
            long ref = from.find(key, 0, key.length);
            own.addAll(RequestBytes.words(Args.of("0", name, Long.toString(from.expireAtMillis(ref)))));
            own.add(DumpPayload.dumpWhole(from.entry(ref)));
        }
        return Args.of(own.toArray(byte[][]::new));
    }

    @Test
    void a_handover_leaves_two_markers_and_nothing_else() {
        Args own = fence("SET {a}1 1");
        assertThat(FeedStatus.areConsistent(List.of(source.status(), target.status())))
                .isTrue();
        target.apply(1_000, List.of(own, Args.of("INCR", "{a}1")));
        assertThat(FeedStatus.areConsistent(List.of(source.status(), target.status())))
                .isFalse();
        source.apply(1_000, "BALSA SLOTS GIVEN 7 1000");
        assertThat(source.state.keyspace().reclaim(10)).isFalse();
        source.apply(1_000, "FLUSHALL");
        assertThat(source.changes()).containsExactly(DEPARTED, "FLUSHALL in 0-15494,15496-16383");
        assertThat(target.changes()).containsExactly(ARRIVED, "INCR {a}1");
        assertThat(FeedStatus.areConsistent(List.of(source.status(), target.status())))
                .isTrue();
        assertThat(FeedStatus.areConsistent(List.of(source.status()))).isFalse();
        assertThat(source.status().departed()).isEqualTo(7);
    }

    @Test
    void a_slot_key_ends_at_the_handover_and_its_alias_survives_a_snapshot() {
        assertThat(source.status().slotKey()).isEqualTo("balsa:feed:{0}");
        target.apply(1_000, List.of(fence("SET {a}1 1")));
        source.apply(1_000, "BALSA SLOTS GIVEN 7 1000");
        SlotStates restored = new SlotStates();
        restored.restore(source.state.slots().toBytes());
        FeedStatus status = FeedStatus.of(0, restored.held(), restored, source.log);
        assertThat(status.alias()).isEqualTo("balsa:feed:{0}");
        assertThat(target.status().alias()).isEmpty();
        assertThat(FeedKeys.isCurrent(status.slotKey(), status.slots(), 0, 1)).isTrue();
        assertThat(FeedKeys.isCurrent(status.alias(), status.slots(), 0, 1)).isFalse();
    }

    /** The target owns the slot at 1100, and extends a TTL that runs out in the source before GIVEN. */
    @ParameterizedTest
    @ValueSource(longs = {1_001, 1_100, 2_000})
    void each_expiration_is_reported_once_whatever_the_time_of_the_source(long sourceMillis) {
        Args own = fence(
                "SET {a}early 1 PXAT 1100",
                "SET {a}late 1 PXAT 1200",
                "SET {a}extended 1 PXAT 1200",
                "HSET {a}part f 1 g 1 h 1",
                "HPEXPIREAT {a}part 1050 FIELDS 1 f",
                "HPEXPIREAT {a}part 1300 FIELDS 1 g",
                "HSET {a}whole f 1",
                "HPEXPIREAT {a}whole 1050 FIELDS 1 f");
        target.apply(1_100, List.of(own));
        target.apply(1_150, "PERSIST {a}extended");
        target.apply(1_250, "SET {a}early 2");
        target.apply(2_000, "SET {a}early 3");
        source.apply(sourceMillis, "BALSA SLOTS GIVEN 7 " + target.state.slots().arrivalMillis(0));
        source.apply(3_000, "SET b 1");
        assertThat(source.changes())
                .containsExactly("DEL {a}early", "HDEL {a}part f", "DEL {a}whole", DEPARTED, "SET b 1");
        assertThat(target.changes())
                .containsExactly(
                        ARRIVED,
                        "PERSIST {a}extended",
                        "DEL {a}late",
                        "SET {a}early 2",
                        "HDEL {a}part g",
                        "SET {a}early 3");
    }

    @Test
    void an_aborted_attempt_leaves_only_the_expirations_of_its_fence() {
        Args own = fence("SET {a}1 1 PXAT 1100", "SET {a}2 1");
        target.apply(1_000, List.of(Args.of("BALSA", "SLOTS", "REFUSE", "0", "7"), own));
        source.apply(1_200, "BALSA EVICT 0 {a}2");
        source.apply(1_300, "BALSA SLOTS KEPT 7", "SET {a}1 2", "BALSA EVICT 0 {a}2");
        assertThat(source.changes()).containsExactly("DEL {a}1", "SET {a}1 2", "DEL {a}2");
        assertThat(target.changes()).isEmpty();
    }

    @Test
    void a_feed_that_missed_the_fence_has_a_gap_at_its_end() {
        target.apply(1_000, List.of(fence("SET {a}1 1")));
        source.recorder.start();
        long position = source.log.newest() + 1;
        assertThat(source.log.hasAllAfter(position, 0)).isTrue();
        source.apply(1_000, "BALSA SLOTS GIVEN 7 1000");
        assertThat(source.log.hasAllAfter(position, 0)).isFalse();
    }
}
