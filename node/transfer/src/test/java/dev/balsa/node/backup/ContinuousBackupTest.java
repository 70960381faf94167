package dev.balsa.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The behavior of the writer in particular situations. {@link ArchiveModelTest} combines faults at random. */
class ContinuousBackupTest {
    private static final Duration EVERY = Duration.ofHours(6);

    private final Path directory;
    private final BackupModel model;

    ContinuousBackupTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        model = new BackupModel(new Random(1), directory, EVERY, Duration.ofDays(7));
    }

    @Test
    void a_failed_prune_is_reported_and_schedules_no_backup() throws IOException {
        model.store.onRequest = request -> {
            if (request.equals("LIST " + Segment.ROOT)) {
                throw new UserError("AccessDenied");
            }
        };
        model.busy(100);

        assertThat(model.writer.status().backups()).hasSize(1);
        assertThat(model.writer.status().error()).isEqualTo("old backups cannot be pruned: AccessDenied");
    }

    @Test
    void an_error_of_the_jvm_is_reported_like_any_other_failure() throws IOException {
        model.cluster.meanwhile = () -> {
            throw new NoClassDefFoundError("java/net/http/HttpClient");
        };
        model.busy(3);

        assertThat(model.writer.status().backups()).isEmpty();
        assertThat(model.writer.status().error()).contains("NoClassDefFoundError");
    }

    @Test
    void the_backups_of_a_clock_that_was_ahead_hide_no_later_state() throws IOException {
        model.cluster.millis += Duration.ofHours(1).toMillis();
        model.busy(20);
        model.cluster.millis -= Duration.ofHours(1).toMillis();
        model.busy(20);
        assertThat(model.restore(Instant.MAX).moment()).isBetween(model.now().minusSeconds(6), model.now());

        model.cluster.millis -= Duration.ofHours(1).toMillis();
        model.cluster.loseWrites(true);
        model.elect(0);
        model.busy(20);
        assertThat(model.restore(Instant.MAX).moment()).isBetween(model.now().minusSeconds(6), model.now());
    }

    @Test
    void a_manual_backup_is_the_newest_state_only_until_the_log_passes_it() throws IOException {
        model.busy(20);
        model.cluster.write();
        Backup manual = BackupRun.run(model.origin(), new Archive(model.store), _ -> {});
        assertThat(model.restore(Instant.MAX).moment()).isEqualTo(manual.recoveryPoint());

        model.busy(10);
        assertThat(model.restore(Instant.MAX).moment()).isAfter(manual.recoveryPoint());
    }

    @ParameterizedTest
    @CsvSource({
        "first:0::0, second:0::0, belongs to another cluster",
        "first:0::0, :0::0, belongs to another cluster",
        "first:1:a:0, first:0::0, were recovered without this one",
        "first:1:a:0, first:1:b:0, were recovered without this one",
        ":0::0, second:0::1767226000000, ended before this node was created"
    })
    void another_cluster_neither_writes_nor_prunes(String owner, String other, String reason) throws IOException {
        model.cluster.owner = Owner.parse(owner);
        model.busy(20);
        model.store.requests.clear();
        model.cluster.owner = Owner.parse(other);
        model.cluster.millis += Duration.ofDays(30).toMillis();
        model.elect(0);
        model.busy(20);
        Archive archive = new Archive(model.store);

        assertThat(model.writer.status().error()).contains(reason, "use a new destination");
        assertThatThrownBy(() -> BackupRun.run(model.origin(), archive, _ -> {}))
                .hasMessageContaining(reason);
        assertThatThrownBy(() -> new Retention(archive, model.now()).prune(model.cluster.owner))
                .hasMessageContaining(reason);
        assertThat(model.store.requests).allMatch(request -> request.matches("(GET|LIST) .*"));
    }

    @Test
    void a_cluster_continues_its_log_when_its_upgrade_gives_it_an_id() throws IOException {
        Owner upgraded = model.cluster.owner;
        model.cluster.owner = Owner.UNKNOWN;
        model.busy(20);
        model.cluster.owner = upgraded;
        model.elect(1);
        model.busy(20);

        assertThat(model.writer.status().error()).isEmpty();
        assertThat(model.catalog().periods())
                .singleElement()
                .matches(period -> period.contains(model.now().minusSeconds(6)));
    }

    @Test
    void every_second_of_an_outage_with_a_failover_is_restored() throws IOException {
        model.busy(10);
        Instant start = model.now();
        model.store.reachable = false;
        model.busy(15);
        model.cluster.nodes.getFirst().up = false;
        model.elect(1);
        model.busy(15);
        model.store.reachable = true;
        model.busy(15);

        for (int second = 0; second < 35; second++) {
            assertThat(model.restore(start.plusSeconds(second)).moment()).isAfter(start.plusSeconds(second - 2));
        }
        assertThat(model.writer.status().periods())
                .hasSize(1)
                .isEqualTo(model.catalog().periods());
    }

    @Test
    void a_new_writer_that_missed_the_last_archived_cut_does_not_go_back_in_time() throws IOException {
        model.busy(10);
        for (int node = 0; node < 60; node++) {
            model.idle(4 + node % 3);
            model.elect(node % ModelCluster.NODES);
        }

        assertThat(model.catalog().newest().orElseThrow().periods()).hasSize(1);
    }

    @Test
    void a_full_buffer_leaves_a_gap_that_each_writer_reports_for_an_hour() throws IOException {
        model.busy(10);
        model.store.reachable = false;
        model.cluster.nodes.forEach(node -> node.space.limit(100));
        for (int i = 0; i < 40_000; i++) {
            model.cluster.write();
        }
        model.busy(10);
        Instant lost = model.now();
        model.cluster.nodes.forEach(node -> node.space.limit(1 << 20));
        model.store.reachable = true;
        model.busy(20);
        model.elect(1);
        model.busy(1);

        List<Period> periods = model.catalog().periods();
        assertThatThrownBy(() -> model.restore(lost))
                .hasMessageContaining("use --at " + periods.get(0).to() + " or "
                        + periods.get(1).from());
        assertThat(model.writer.status().gap()).contains("has buffered the changes after");
        model.idle(3_600);
        assertThat(model.writer.status().gap()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500})
    void logs_that_were_rolled_back_unnoticed_do_not_continue_the_timeline(int writes) throws IOException {
        model.busy(100);
        model.idle(10);
        model.cluster.loseWrites(false);
        for (int i = 0; i < writes; i++) {
            model.cluster.write();
            model.cluster.migrate();
        }
        model.elect(0);
        model.busy(20);

        assertThat(model.writer.status().gap()).contains(writes == 0 ? "older state" : "differs from the archived one");
        assertThat(model.restore(Instant.MAX).moment()).isAfter(model.now().minusSeconds(6));
    }

    @Test
    void no_flipped_bit_goes_unnoticed() throws IOException {
        model.busy(2);
        model.idle(1);
        model.busy(5);
        for (String name : List.copyOf(model.store.files.keySet())) {
            int length = model.store.read(name).length;
            for (int offset = 0; offset < length && !name.equals(CatalogCache.NAME); offset++) {
                model.store.flip(name, offset);
                assertThatThrownBy(
                                () -> {
                                    model.restore(Instant.MAX);
                                    model.restore(
                                            model.catalog().backups().getFirst().recoveryPoint());
                                },
                                "%s at %d",
                                name,
                                offset)
                        .isInstanceOf(DamagedException.class);
                model.store.flip(name, offset);
            }
        }
    }

    @Test
    void an_idle_cluster_writes_almost_nothing() throws IOException {
        model.busy(10);
        model.store.requests.clear();
        model.idle(3 * 3_600);

        assertThat(model.store.requests)
                .filteredOn(request -> request.startsWith("PUT"))
                .hasSizeLessThan(50);
        assertThat(model.store.files).hasSizeLessThan(20);
        assertThat(model.writer.status().logMillis()).isEqualTo(model.cluster.millis);
        assertThat(model.restore(model.now().minusSeconds(301)).problems()).isEmpty();
    }

    @Test
    void a_year_of_history_costs_a_new_writer_no_more_requests_than_a_week() throws IOException {
        assertThat(requestsToResume(365))
                .isLessThanOrEqualTo(requestsToResume(7) + 4)
                .isLessThan(80);
    }

    private int requestsToResume(int days) throws IOException {
        BackupModel aged = new BackupModel(new Random(1), directory, EVERY, null);
        aged.busy(10);
        SyntheticHistory.add(aged.store, days);
        aged.store.requests.clear();
        aged.elect(1);
        aged.busy(10);
        int requests = aged.store.requests.size();
        assertThat(aged.writer.status().backups()).hasSize(4 * days + 1);
        assertThat(aged.writer.status().periods()).hasSize(2);
        assertThat(aged.restore(Instant.MAX).moment()).isAfter(aged.now().minusSeconds(6));
        return requests;
    }
}
