package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.TierPolicy.Retention;
import dev.balsa.node.engine.TierSweep.Placement;
import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.engine.tier.RecordStore;
import dev.balsa.node.replica.ApplyQueue.Progress;
import dev.balsa.node.replica.DiskTier.Pressure;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests wait for the disk tier without delaying other clients, with a disk that the test controls. */
class TierGateTest extends LoopSteps {
    private final ReplicaState state = new ReplicaState(16, 1 << 30);
    private final AtomicLong nanos = new AtomicLong();
    private final Disk disk = new Disk();
    private final List<Throwable> failures = new ArrayList<>();
    private SlotGroup group;

    @BeforeEach
    void open() {
        var environment = new Surroundings(() -> 1_000_000) {
            @Override
            public long nanos() {
                return nanos.get();
            }

            @Override
            public DiskTier tier() {
                return disk;
            }
        };
        group = newGroup(state, environment, nanos::get);
        group.context().onFailure(failures::add);
        lead(group);
        submit(1, "MSET cold value other value hot 1");
        commit();
        answers.clear();
    }

    @AfterEach
    void close() {
        onLoop(() -> {
            group.close();
            state.close();
        });
    }

    private void submit(long client, String line) {
        submit(group, client, line);
    }

    private void commit() {
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        onLoop(() -> {
            var next = raft.proposed.remove();
            group.apply(++index, term, next.entry(), next.proposal());
        });
    }

    private void endRead(int number) {
        disk.reads.get(number).run();
        onLoop(() -> {});
    }

    @Test
    void a_cold_read_delays_only_the_later_requests_of_its_client() {
        submit(1, "GET cold");
        submit(1, "SET hot 2");
        submit(2, "GET hot");
        roundReady();
        assertThat(answers).containsExactly("GET hot $1 1");
        assertThat(raft.proposed).isEmpty();

        endRead(0);
        commit();

        assertThat(answers).containsExactly("GET hot $1 1", "GET cold $5 value", "SET hot 2 +OK");
    }

    @Test
    void the_records_of_a_pipeline_are_read_together_and_its_order_is_kept() {
        submit(1, "APPEND cold !");
        submit(1, "APPEND other !!");
        assertThat(disk.reads).hasSize(2);

        endRead(1);
        assertThat(raft.proposed).isEmpty();
        endRead(0);
        commit();

        assertThat(answers).containsExactly("APPEND cold ! :6", "APPEND other !! :7");
    }

    @Test
    void commands_that_ignore_values_do_not_wait() {
        submit(1, "SET cold new");
        commit();
        submit(1, "EXPIRE other 100");
        commit();

        assertThat(answers).hasSize(2);
        assertThat(disk.reads).isEmpty();
    }

    @Test
    void writes_that_need_memory_wait_for_it_and_give_up_only_if_the_disk_has_stalled() {
        disk.pressure = DiskTier.Pressure.DELAY;
        submit(1, "SET a 1");
        submit(1, "DEL hot");
        submit(2, "DEL other");
        nanos.addAndGet(60_000_000_000L);
        commit();
        onLoop(Objects.requireNonNull(group.tier()).gate()::resume);
        assertThat(answers).containsExactly("DEL other :1");

        disk.stalled = true;
        awaitOnLoop(() -> answers.size() == 3);
        assertThat(answers).endsWith("SET a 1 Busy", "DEL hot Busy");

        submit(1, "SET a 1");
        disk.pressure = DiskTier.Pressure.NONE;
        commit();
        assertThat(answers).endsWith("SET a 1 +OK");
    }

    @Test
    void an_unreadable_record_stops_the_replica_and_its_read_goes_elsewhere() {
        disk.records.clear();
        submit(1, "GET cold");
        endRead(0);
        submit(2, "GET hot");
        while (answers.size() < 2) {
            roundReady();
        }

        assertThat(answers).containsExactly("GET cold NotLeader", "GET hot NotLeader");
        assertThat(failures).hasSize(1);
    }

    @Test
    void a_follower_reads_the_records_of_an_entry_before_it_applies_it() {
        ByteBuffer entry = entry("APPEND cold !", "SET other new", "INCR hot");
        Callable<Boolean> waits = () -> delays(index + 1, entry);
        onLoop(group::leaderStop);

        awaitOnLoop(waits);
        assertThat(disk.reads).hasSize(1);
        endRead(0);
        awaitOnLoop(() -> !waits.call());

        disk.pressure = DiskTier.Pressure.DELAY;
        awaitOnLoop(waits);
    }

    @Test
    void a_follower_that_waits_for_one_entry_reads_ahead_for_the_next_ones() {
        onLoop(group::leaderStop);
        onLoop(() -> {
            follow(entry("APPEND cold !"));
            follow(entry("INCR hot"));
            follow(entry("APPEND other !"));
        });

        assertThat(disk.reads).hasSize(1);
        assertThat(disk.readsAhead).hasSize(1).isSubsetOf(disk.records.keySet());
    }

    @Test
    void a_replica_that_is_behind_does_not_move_values_between_entries() {
        onLoop(group::leaderStop);
        onLoop(() -> {
            int before = disk.records.size();
            group.applied().execute(() -> {});
            nanos.addAndGet(1_000_000_000);
            group.apply(++index, term, entry("SET new value"), null);
            assertThat(disk.records).hasSize(before);
        });
    }

    @Test
    void a_failure_before_an_entry_is_applied_stops_the_replica_instead_of_skipping_the_entry() {
        SlotGroupStateMachine machine = newMachine(group, failures::add);
        onLoop(group::leaderStop);
        disk.failure = new IllegalStateException("broken");

        machine.apply(index + 1, term, entry("INCR hot"), null);

        awaitOnLoop(() -> !failures.isEmpty());
        assertThat(failures).containsExactly(disk.failure);
        assertThat(group.runner().appliedIndex()).isEqualTo(index);
    }

    @Test
    void a_malformed_entry_is_left_to_the_state_machine() {
        onLoop(group::leaderStop);

        awaitOnLoop(() -> !delays(index + 1, ByteBuffer.allocate(3)));
    }

    private static ByteBuffer entry(String... lines) {
        EntryWriter writer = new EntryWriter();
        writer.reset();
        Stream.of(lines).forEach(line -> writer.append(Args.of(line.split(" ", -1)), 0));
        return writer.finish(1_000_000, 1);
    }

    private boolean delays(long of, ByteBuffer entry) {
        return Objects.requireNonNull(group.tier()).delays(group.context(), of, entry, false, false);
    }

    /** Queues an entry that ends when its values are available. */
    private void follow(ByteBuffer entry) {
        long of = ++index;
        group.applied().putLazily(entry.remaining(), new ApplyQueue.Task() {
            @Override
            public Progress step() {
                return delays(of, entry) ? Progress.BLOCKED : Progress.DONE;
            }

            @Override
            public ByteBuffer entry() {
                return entry;
            }
        });
    }

    private static final class Disk implements DiskTier {
        final Map<RecordId, byte[]> records = new ConcurrentHashMap<>();
        final List<Runnable> reads = new CopyOnWriteArrayList<>();
        final List<RecordId> readsAhead = new CopyOnWriteArrayList<>();
        volatile Pressure pressure = Pressure.NONE;
        volatile boolean stalled;
        volatile @Nullable RuntimeException failure;

        @Override
        public RecordStore newStore(Consumer<IOException> onFailure) {
            return new RecordStore() {
                @Override
                public void put(RecordId id, byte[] record) {
                    records.put(id, record);
                }

                @Override
                public void delete(RecordId id) {
                    records.remove(id);
                }

                @Override
                public byte @Nullable [] get(RecordId id) {
                    return records.get(id);
                }

                @Override
                public void fetch(RecordId id, Runnable done) {
                    reads.add(done);
                }

                @Override
                public void readAhead(RecordId id) {
                    readsAhead.add(id);
                }

                @Override
                public void failed(IOException cause) {
                    onFailure.accept(cause);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public boolean isActive() {
            return true;
        }

        @Override
        public Pressure pressure() {
            return pressure;
        }

        @Override
        public boolean delaysEntries() {
            RuntimeException thrown = failure;
            if (thrown != null) {
                throw thrown;
            }
            return pressure == Pressure.DELAY;
        }

        @Override
        public boolean recalls() {
            return false;
        }

        @Override
        public Retention retention() {
            return Retention.NONE;
        }

        @Override
        public Placement placement() {
            return Placement.ALL;
        }

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public boolean hasRoomForDeletions() {
            return true;
        }

        @Override
        public void awaitRoom() {}

        @Override
        public boolean isStalled() {
            return stalled;
        }

        @Override
        public void loading(long moreBytes) {}
    }
}
