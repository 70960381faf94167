package dev.balsa.node.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.engine.tier.RecordStore;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stores of keyspaces on RocksDB, with a disk that the test can break. */
class TierStorageTest {
    private static final int RECORDS = 20_000;

    @TempDir
    private Path directory;

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final TierStorage storage =
            new TierStorage(() -> new TierWriter.Setup(directory, this::open, 8 << 20, 0, failures::add));
    private volatile @Nullable IOException writeFailure;
    private volatile @Nullable IOException compactionFailure;
    private volatile CountDownLatch mayClose = new CountDownLatch(0);

    @AfterEach
    void close() {
        storage.close();
    }

    private RecordFiles open(Path path, long bufferBytes) throws IOException {
        RecordFiles files = RocksRecords.open(path, bufferBytes);
        return (RecordFiles) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RecordFiles.class}, (_, method, arguments) -> {
                    IOException failure = writeFailure;
                    if (failure != null && method.getName().equals("write")) {
                        throw failure;
                    }
                    if (compactionFailure != null && method.getName().equals("diskBytes")) {
                        return 2 * TierWriter.GARBAGE_MIN_BYTES;
                    }
                    if (compactionFailure != null && method.getName().equals("compact")) {
                        throw compactionFailure;
                    }
                    if (method.getName().equals("close")) {
                        mayClose.await();
                    }
                    try {
                        return method.invoke(files, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static RecordId id(int serial) {
        return new RecordId(serial * 7_919L % RECORDS, serial, serial % 500 == 0 ? 100_000 : 3_000);
    }

    private static byte[] record(RecordId id, int store) {
        byte[] bytes = new byte[id.length()];
        new SplittableRandom(id.serial() * 31 + store).nextBytes(bytes);
        return bytes;
    }

    private RecordStore filled(int number, int records) {
        storage.enable(true);
        RecordStore store = storage.newStore(failures::add);
        for (int i = 1; i <= records; i++) {
            if (!storage.hasRoom()) {
                await().pollInterval(Duration.ofMillis(1)).until(storage::hasRoom);
            }
            store.put(id(i), record(id(i), number));
        }
        await().until(storage.queue()::isEmpty);
        return store;
    }

    @Test
    void each_store_returns_its_own_records_by_id_and_in_scans_of_any_order() throws IOException {
        List<RecordStore> stores = List.of(filled(0, 3_000), filled(1, 3_000));
        List<RecordId> ids =
                IntStream.rangeClosed(1, 3_000).mapToObj(TierStorageTest::id).toList();
        List<RecordId> sorted = ids.stream()
                .sorted(Comparator.comparingLong(RecordId::position))
                .toList();

        for (List<RecordId> order : List.of(sorted, sorted.reversed(), ids)) {
            try (RecordStore.Scan scan = stores.get(1).scan()) {
                for (RecordId id : order) {
                    assertThat(Arrays.equals(scan.get(id), record(id, 1))).isTrue();
                }
            }
        }
        stores.get(1).close();
        await().until(storage.queue()::isEmpty);
        assertThat(stores.get(1).get(id(1))).isNull();
        for (RecordId id : ids) {
            assertThat(Arrays.equals(stores.get(0).get(id), record(id, 0))).isTrue();
        }
    }

    @Test
    void a_fetched_record_needs_no_blocking_read() throws IOException {
        RecordStore store = filled(0, 10);
        CountDownLatch done = new CountDownLatch(2);

        store.fetch(id(5), done::countDown);
        store.fetch(id(5), done::countDown);
        await().until(() -> done.getCount() == 0);

        assertThat(List.of(store.get(id(5)), store.get(id(5)))).containsOnly(record(id(5), 0));
        assertThat(List.of(storage.reads(), storage.blockingReads())).containsExactly(1L, 0L);
    }

    @Test
    void a_record_that_cannot_be_written_stays_readable_and_is_written_later() throws IOException {
        RecordStore store = filled(0, 1);
        writeFailure = new IOException("No space left on device");

        store.put(id(2), record(id(2), 0));
        await().until(() -> !storage.isUsable());
        assertThat(Objects.requireNonNull(storage.writer()).failure()).contains("No space left");
        assertThat(storage.hasRoom()).isFalse();
        assertThat(store.get(id(2))).isEqualTo(record(id(2), 0));

        writeFailure = null;
        await().until(() -> storage.isUsable() && storage.queue().isEmpty());
        assertThat(store.get(id(2))).isEqualTo(record(id(2), 0));
        assertThat(storage.blockingReads()).isOne();
        assertThat(failures).isEmpty();
    }

    @Test
    void a_tier_that_is_enabled_while_it_closes_waits_for_its_directory() {
        storage.enable(true);
        await().until(storage::hasRoom);
        mayClose = new CountDownLatch(1);
        storage.enable(false);
        await().until(() -> storage.writer() == null);

        storage.enable(true);
        await().until(() -> storage.directoryLock().hasQueuedThreads() || !storage.isUsable());
        String failure = Objects.requireNonNull(storage.writer()).failure();
        mayClose.countDown();

        assertThat(failure).isEmpty();
        await().until(storage::hasRoom);
    }

    @Test
    void damage_that_a_compaction_finds_stops_the_node() {
        RecordStore store = filled(0, 1);
        writeFailure = new RecordFiles.CorruptionException("block checksum mismatch", new IOException());

        store.delete(id(1));

        await().until(() -> !failures.isEmpty());
    }

    @Test
    @Integration
    void the_files_shrink_after_a_large_deletion_without_further_writes() {
        RecordStore store = filled(0, RECORDS);
        await().until(() -> Objects.requireNonNull(storage.writer()).diskBytes() > 50 << 20);

        IntStream.rangeClosed(1, RECORDS).forEach(i -> store.delete(id(i)));

        // Ordinary compactions may leave too little garbage for a full one.
        await().atMost(Duration.ofMinutes(1))
                .until(() -> Objects.requireNonNull(storage.writer()).diskBytes() <= TierWriter.GARBAGE_MIN_BYTES);
    }

    @Test
    @Integration
    void a_failed_compaction_counts_as_a_background_failure() {
        compactionFailure = new IOException("no space left");
        storage.enable(true);

        await().atMost(Duration.ofMinutes(1))
                .until(() -> BackgroundFailures.last().startsWith("compacting the disk tier"));
        assertThat(failures).isEmpty();
    }

    @Test
    void a_directory_with_other_files_or_of_another_node_is_not_emptied() throws IOException {
        Path foreign =
                Files.writeString(Files.createDirectory(directory.resolve("a")).resolve("notes"), "text");
        assertThatThrownBy(() -> TierDirectory.claim(directory.resolve("a"))).hasMessageContaining("other files");
        assertThat(foreign).exists();

        try (TierDirectory _ = TierDirectory.claim(directory.resolve("b"))) {
            Path table = Files.writeString(directory.resolve("b/1.sst"), "records");
            assertThatThrownBy(() -> TierDirectory.claim(directory.resolve("b")))
                    .hasMessageContaining("another node");
            assertThat(table).exists();
        }
        assertThat(directory.resolve("b/1.sst")).doesNotExist();
    }
}
