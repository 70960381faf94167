package dev.balsa.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reports of the backup scheduler when a step fails. */
class ContinuousBackupTest {
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    @TempDir
    private Path directory;

    /** A node without data. The callback runs while its copy is written. */
    private record EmptyOrigin(Duration clockAhead, Runnable whileCopying) implements Origin, Origin.Copy {
        @Override
        public Copy copy() {
            return this;
        }

        @Override
        public Changes changes(String stream, long from) throws IOException {
            throw new IOException("no log was requested");
        }

        @Override
        public byte[] changes() {
            return RawClient.frame(
                    "PING", "balsa:" + Instant.now().plus(clockAhead).toEpochMilli());
        }

        @Override
        public List<String> users() {
            return List.of();
        }

        @Override
        public String stream() {
            return "a";
        }

        @Override
        public long from() {
            return 0;
        }

        @Override
        public void data(OutputStream into, LongConsumer progress) {
            whileCopying.run();
        }

        @Override
        public void close() {}
    }

    private ContinuousBackup.Stats runUntilFailure(Store store, Runnable whileCopying) {
        ContinuousBackup keeper = new ContinuousBackup(
                new EmptyOrigin(Duration.ZERO, whileCopying),
                new Archive(store),
                new ContinuousBackup.Plan(Duration.ofHours(6), Duration.ofDays(7), false, directory),
                lines::add,
                lines::add);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var running = threads.submit(() -> {
                keeper.run();
                return null;
            });
            try {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> lines.stream().anyMatch(line -> line.startsWith("failed")));
                return keeper.stats();
            } finally {
                running.cancel(true);
            }
        }
    }

    @Test
    void a_failed_prune_is_reported_and_schedules_no_backup() throws IOException {
        try (FakeS3 s3 = new FakeS3()) {
            // The data, the changes, the users and the manifest are stored; the listing of the prune is denied.
            ContinuousBackup.Stats figures = runUntilFailure(
                    s3.store(1 << 20, S3Clients.IDLE_TIMEOUT),
                    () -> s3.faults.addAll(List.of("", "", "", "", "403 AccessDenied")));
            assertThat(figures.backups()).hasSize(1);
            assertThat(figures.error()).startsWith("old backups cannot be pruned");
            assertThat(lines).noneMatch(line -> line.contains("will retry in"));
        }
    }

    @Test
    void an_error_of_the_jvm_is_reported_like_any_other_failure() {
        ContinuousBackup.Stats figures = runUntilFailure(Stores.at(directory.toString(), ""), () -> {
            throw new NoClassDefFoundError("java/net/http/HttpClient");
        });
        assertThat(figures.backups()).isEmpty();
        assertThat(figures.error()).contains("NoClassDefFoundError");
    }

    @Test
    void a_backup_from_a_clock_that_was_ahead_is_reported_and_hides_no_later_one(@TempDir Path restored)
            throws IOException {
        Archive archive = new Archive(Stores.at(directory.toString(), ""));
        Backup ahead = BackupRun.run(new EmptyOrigin(Duration.ofHours(1), () -> {}), archive, _ -> {});
        Backup later = BackupRun.run(new EmptyOrigin(Duration.ZERO, () -> {}), archive, _ -> {});

        Restoration.Result result =
                Restoration.fetch(archive, new Restoration.RestoreTarget("", Instant.MAX, ""), restored);

        assertThat(result.moment()).isEqualTo(later.recoveryPoint());
        assertThat(result.problems()).singleElement().asString().contains(ahead.id(), "in the future");
    }
}
