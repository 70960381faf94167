package dev.balsa.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Random histories of several logs with one journal, on disks that halt at any step. After each crash every log
 * contains all acknowledged entries, whether synced in the log or in the journal, and none that was never written.
 */
final class JournalCrashTest {
    private static final int HISTORIES = Integer.getInteger("balsa.crash.histories", 30);
    private static final int CRASHES = 10;
    private static final int LOGS = 3;
    private static final SegmentLogConfig CONFIG = SegmentLogConfig.defaults()
            .withSegmentBytes(16 << 10)
            .withWriteBufferBytes(2 << 10)
            .withSpareSegmentsMax(1);

    /** One log and its expected content. */
    private static final class Store {
        final String name;
        MemoryDisk disk;

        @Nullable
        SegmentLog log;

        Journal.@Nullable Part part;
        long first = 1;
        List<TestBatch.Entry> entries = new ArrayList<>();
        /** Entries up to here survive a power failure. */
        long safe;
        /** Entries up to here last until the next power failure; after a kill that is all of them. */
        long there;
        /** Entries in flight at the crash; any prefix of them may have survived. */
        List<TestBatch.Entry> going = List.of();
        /** Applies the result of a truncation in progress. */
        @Nullable
        Runnable cutting;

        Store(String name, MemoryDisk disk) {
            this.name = name;
            this.disk = disk;
        }

        long next() {
            return first + entries.size();
        }

        SegmentLog log() {
            return Objects.requireNonNull(log);
        }

        void endWith(long last) {
            entries = new ArrayList<>(entries.subList(0, (int) (last + 1 - first)));
            safe = Math.min(safe, last);
            there = Math.min(there, last);
        }

        void beginWith(long index) {
            entries = new ArrayList<>(entries.subList((int) Math.min(entries.size(), index - first), entries.size()));
            first = index;
        }
    }

    private static final class History implements Journal.Logs {
        final Random random;
        final Map<String, Store> stores = new HashMap<>();
        MemoryDisk journalDisk;

        @Nullable
        Journal journal;

        long term = 1;

        History(long seed) {
            random = new Random(seed);
            journalDisk = new MemoryDisk(random);
            for (int i = 0; i < LOGS; i++) {
                stores.put("g" + i, new Store("g" + i, new MemoryDisk(random)));
            }
        }

        @Override
        public SegmentLog open(String name) throws IOException {
            return SegmentLog.open(store(name).disk, CONFIG, LogListener.NONE, random::nextLong);
        }

        @Override
        public boolean haveJournal() {
            return journalDisk.exists(LogMeta.FILE);
        }

        @Override
        public SegmentLog openJournal() throws IOException {
            return SegmentLog.open(journalDisk, CONFIG, LogListener.NONE, random::nextLong);
        }

        Store store(String name) {
            return Objects.requireNonNull(stores.get(name));
        }

        void run() throws IOException {
            for (int crash = 0; crash < CRASHES; crash++) {
                List<MemoryDisk> disks = new ArrayList<>(
                        stores.values().stream().map(store -> store.disk).toList());
                disks.add(journalDisk);
                MemoryDisk halting = disks.get(random.nextInt(disks.size()));
                halting.haltAt(halting.steps() + 1 + random.nextInt(80));
                boolean power = random.nextBoolean();
                try {
                    start();
                    for (int i = 0; i < 300; i++) {
                        operate();
                    }
                } catch (MemoryDisk.Halted e) {
                    // The expected crash.
                }
                journalDisk = power ? journalDisk.afterPowerFailure() : journalDisk.afterKill();
                for (Store store : stores.values()) {
                    store.disk = power ? store.disk.afterPowerFailure() : store.disk.afterKill();
                    store.there = power ? store.safe : store.log == null ? store.there : store.next() - 1;
                    store.log = null;
                }
            }
            start();
        }

        private void start() throws IOException {
            var opened = new Journal(this, 8 << 10);
            journal = opened;
            for (Store store : stores.values()) {
                // A log may stay closed for a whole run: the journal keeps its missing entries or writes them to it.
                if (random.nextInt(6) != 0) {
                    open(store, opened);
                }
            }
        }

        private void open(Store store, Journal in) throws IOException {
            List<TestBatch.Entry> read = store.disk.exists(LogMeta.FILE) ? read(store) : List.of();
            in.opens(store.name);
            SegmentLog log = open(store.name);
            store.part = in.join(store.name, log, LogListener.NONE);
            List<TestBatch.Entry> found = SegmentLogCrashTest.entries(log);
            if (store.cutting != null && !isPossible(store, log, found)) {
                store.cutting.run();
            }
            assertThat(isPossible(store, log, found))
                    .as(
                            "%s from %s has %s of %s, to %s for sure, on their way %s",
                            store.name,
                            log.firstIndex(),
                            found.size(),
                            store.entries.size(),
                            store.there,
                            store.going.size())
                    .isTrue();
            assertThat(read).isEqualTo(found);
            assertThat(log.syncedIndex()).isEqualTo(log.nextIndex() - 1);
            store.entries = found;
            store.safe = store.next() - 1;
            store.going = List.of();
            store.cutting = null;
            store.log = log;
        }

        private List<TestBatch.Entry> read(Store store) throws IOException {
            List<TestBatch.Entry> entries = new ArrayList<>();
            try (SegmentLogReader reader = SegmentLogReader.open(
                    store.disk, () -> SegmentLogReader.open(journalDisk, SegmentLogCrashTest.NO_JOURNAL))) {
                for (LogRecord record = reader.next(); record != null; record = reader.next()) {
                    entries.add(TestBatch.Entry.of(record));
                }
            }
            return entries;
        }

        private static boolean isPossible(Store store, SegmentLog log, List<TestBatch.Entry> found) {
            List<TestBatch.Entry> all = new ArrayList<>(store.entries);
            all.addAll(store.going);
            return log.firstIndex() == store.first
                    && log.nextIndex() - 1 >= store.there
                    && found.size() <= all.size()
                    && found.equals(all.subList(0, found.size()));
        }

        private void operate() throws IOException {
            Journal in = Objects.requireNonNull(journal);
            List<Store> open =
                    stores.values().stream().filter(store -> store.log != null).toList();
            if (open.isEmpty() || random.nextInt(30) == 0) {
                in.checkpoint(in.due());
                return;
            }
            Store one = open.get(random.nextInt(open.size()));
            switch (random.nextInt(24)) {
                case 0 -> cut(one);
                case 1 -> {
                    one.log().close();
                    one.log = null;
                    one.safe = one.next() - 1;
                    one.there = one.safe;
                    open(one, in);
                }
                case 2 -> append(one, random.nextBoolean());
                default -> round(in, open);
            }
        }

        private void append(Store store, boolean sync) throws IOException {
            TestBatch batch = batch(store);
            store.going = batch.entries();
            store.log().sync(sync);
            store.log().append(batch);
            appended(store, sync);
        }

        private TestBatch batch(Store store) {
            term += random.nextInt(10) == 0 ? 1 : 0;
            return TestBatch.random(random, store.next(), term);
        }

        private static void appended(Store store, boolean safe) {
            store.entries.addAll(store.going);
            store.going = List.of();
            store.safe = safe ? store.next() - 1 : store.safe;
        }

        private void round(Journal in, List<Store> open) throws IOException {
            Map<Store, TestBatch> batches = new HashMap<>();
            for (Store store : open) {
                if (random.nextInt(3) != 0) {
                    TestBatch batch = batch(store);
                    store.going = batch.entries();
                    Objects.requireNonNull(store.part).add(batch);
                    batches.put(store, batch);
                }
            }
            in.write();
            for (Map.Entry<Store, TestBatch> each : batches.entrySet()) {
                Store store = each.getKey();
                boolean has = Objects.requireNonNull(store.part)
                        .has(each.getValue().entries().getLast().index());
                if (has) {
                    // From here on the entries count as acknowledged, and must survive a power failure.
                    store.safe = store.next() - 1 + store.going.size();
                }
                store.log().sync(!has);
                store.log().append(each.getValue());
                appended(store, true);
            }
        }

        private void cut(Store store) throws IOException {
            Objects.requireNonNull(store.part).cut();
            if (random.nextBoolean()) {
                long last = store.first - 1 + random.nextInt(store.entries.size() + 1);
                store.cutting = () -> store.endWith(last);
                store.safe = Math.min(store.safe, last);
                store.log().truncateSuffix(last);
                term++;
            } else {
                long index = store.first + random.nextInt(store.entries.size() + 1);
                store.cutting = () -> store.beginWith(index);
                store.log().truncatePrefix(index);
            }
            Objects.requireNonNull(store.cutting).run();
            store.cutting = null;
        }
    }

    @Test
    void the_entries_of_a_failed_sync_do_not_follow_those_that_have_replaced_them() throws IOException {
        History disks = new History(1);
        Store store = disks.store("g0");
        Journal journal = new Journal(disks, 8 << 10);
        SegmentLog log = disks.open("g0");
        assertThat(journal.join("g0", log, LogListener.NONE).add(TestBatch.of(1, 1, 1, 10)))
                .isTrue();
        journal.write();
        assertThat(journal.join("g0", log, LogListener.NONE).add(TestBatch.of(2, 2, 1, 10)))
                .isTrue();
        disks.journalDisk.failNextForce();
        assertThatIOException().isThrownBy(journal::write);

        // The log fails too, and is reopened in the same process.
        store.disk = store.disk.afterKill();
        SegmentLog reopened = disks.open("g0");
        journal.join("g0", reopened, LogListener.NONE);
        reopened.append(TestBatch.of(2, 1, 2, 10));
        List<TestBatch.Entry> acknowledged = SegmentLogCrashTest.entries(reopened);

        store.disk = store.disk.afterKill();
        disks.journalDisk = disks.journalDisk.afterKill();
        SegmentLog restarted = disks.open("g0");
        new Journal(disks, 8 << 10).join("g0", restarted, LogListener.NONE);
        assertThat(SegmentLogCrashTest.entries(restarted)).isEqualTo(acknowledged);
    }

    @Test
    void acknowledged_entries_survive_in_the_log_or_in_the_journal() throws IOException {
        long seed = Seed.of(JournalCrashTest.class);
        for (int i = 0; i < HISTORIES; i++) {
            long historySeed = seed + i;
            try {
                new History(historySeed).run();
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError("history failed, repeat with -Dbalsa.seed=" + historySeed, e);
            }
        }
    }
}
