package dev.balsa.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.backup.store.Store;
import dev.balsa.node.backup.store.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Typical backup destinations, and the restore path through their logs. */
class ArchiveTest {
    private static final Backup.Part EMPTY = new Backup.Part(0, "0");

    @TempDir
    private Path directory;

    private static Backup backup(int second, String stream, long place) {
        return new Backup(
                "20260101T00000" + second + "Z-0000",
                Instant.ofEpochSecond(second),
                stream,
                place,
                place,
                EMPTY,
                EMPTY,
                null,
                2,
                Backup.Lineage.unknown(Instant.ofEpochSecond(second)));
    }

    private static Archive archive(Path place, Backup... backups) throws IOException {
        Store store = Stores.at(place.toString(), "");
        for (Backup backup : backups) {
            store.put(backup.id() + Backup.MANIFEST, into -> into.write(backup.manifest()));
        }
        return new Archive(store);
    }

    private static String piece(String stream, long from, long to, int second) {
        return new LogPiece(stream, from, to, Instant.ofEpochSecond(second)).name();
    }

    private static LegacyLog index(Stream<String> names) {
        return new LegacyLog(names.map(name -> new Store.Item(name, 0)).toList());
    }

    @Test
    void a_destination_inside_another_is_neither_listed_nor_pruned() throws IOException {
        Archive outer = archive(directory, backup(2, "a", 0), backup(3, "a", 0));
        Archive inner = archive(directory.resolve("eu"), backup(1, "b", 0));
        Path foreign = Files.createFile(directory.resolve("eu/download.part"));
        Files.setLastModifiedTime(foreign, FileTime.fromMillis(0));
        assertThat(outer.catalog().backups()).hasSize(2);
        assertThat(new Retention(outer, Instant.now()).prune(Owner.UNKNOWN)).isEqualTo(1);
        assertThat(inner.catalog().backups()).hasSize(1);
        assertThat(foreign).exists();
    }

    @Test
    void a_destination_may_be_a_link_and_may_contain_broken_and_circular_links() throws IOException {
        Path link =
                Files.createSymbolicLink(directory.resolve("link"), Files.createDirectory(directory.resolve("real")));
        Files.createSymbolicLink(link.resolve("broken"), Path.of("nowhere"));
        Files.createSymbolicLink(link.resolve("loop"), Path.of("loop"));
        assertThat(archive(link, backup(1, "a", 0)).catalog().backups()).hasSize(1);
    }

    @Test
    void an_unknown_url_scheme_is_refused() {
        for (String place : List.of("gs://bucket/prod", "https://example.com/prod", "file:///backups")) {
            assertThatThrownBy(() -> Stores.at(place, "")).hasMessageContaining("is not supported");
        }
        assertThat(Stores.problem("S3://bucket/prod")).isNull();
        assertThat(Stores.problem("backups/12:00")).isNull();
    }

    @Test
    @Timeout(60)
    void a_week_of_log_is_indexed_in_linear_time() {
        int segments = 120_960;
        LegacyLog index = index(IntStream.range(0, segments).mapToObj(i -> piece("a", i * 10L, i * 10L + 10, 10 + i)));
        assertThat(index.after(backup(1, "a", 0))).hasSize(segments);
    }

    @Test
    void the_route_that_reaches_the_latest_recovery_point_wins() {
        List<String> names = List.of(
                piece("a", 0, 10, 2),
                piece("a", 10, 20, 5),
                piece("b", 70, 80, 3),
                new LogJoint("a", 10, Instant.EPOCH, "b", 70).name(),
                new LogJoint("b", 80, Instant.EPOCH, "a", 10).name());
        assertThat(index(names.stream()).end(backup(1, "a", 0))).isEqualTo(Instant.ofEpochSecond(5));
        assertThat(index(Stream.concat(names.stream(), Stream.of(piece("b", 80, 90, 9))))
                        .after(backup(1, "a", 0)))
                .extracting(LegacyLog.Part::to)
                .containsExactly(10L, 80L, 90L);
    }

    @Test
    void the_log_continues_after_a_node_whose_clock_was_ahead() {
        LegacyLog index = index(Stream.of(
                piece("a", 0, 10, 3_600), piece("b", 70, 80, 3), new LogJoint("a", 10, Instant.EPOCH, "b", 70).name()));
        assertThat(index.after(backup(1, "a", 0)))
                .extracting(LegacyLog.Part::to)
                .containsExactly(10L, 80L);
    }

    @Test
    void a_backup_that_a_former_writer_finished_late_does_not_hide_the_log_of_its_successor() throws IOException {
        Archive archive = archive(directory, backup(1, "a", 0), backup(2, "b", 0), backup(3, "a", 50));
        archive.store().put(piece("b", 0, 10, 9), _ -> {});

        assertThat(archive.catalog().newest().orElseThrow().backup()).isEqualTo(backup(2, "b", 0));
        assertThat(archive.catalog()
                        .covering(Instant.ofEpochSecond(5))
                        .orElseThrow()
                        .backup())
                .isEqualTo(backup(2, "b", 0));
        assertThat(archive.catalog()
                        .covering(Instant.ofEpochSecond(3))
                        .orElseThrow()
                        .backup())
                .isEqualTo(backup(3, "a", 50));
        assertThat(new Retention(archive, Instant.now()).prune(Owner.UNKNOWN)).isEqualTo(1);
        assertThat(archive.catalog().newest().orElseThrow().end()).isEqualTo(Instant.ofEpochSecond(9));
    }

    @Test
    void a_log_that_ends_in_the_future_does_not_hide_a_newer_backup() throws IOException {
        Archive archive = archive(directory, backup(1, "a", 0), backup(2, "b", 0));
        archive.store().put(new LogPiece("a", 0, 10, Instant.now().plusSeconds(3_600)).name(), _ -> {});

        assertThat(archive.catalog().newest().orElseThrow().backup()).isEqualTo(backup(2, "b", 0));
    }

    @Test
    void a_missing_segment_is_found() {
        LegacyLog index = index(Stream.of(piece("a", 0, 10, 2), piece("a", 20, 30, 4)));
        assertThat(index.behindGap(backup(1, "a", 0))).isEqualTo(LogPiece.of(piece("a", 20, 30, 4)));
        assertThat(index.behindGap(backup(3, "a", 20))).isNull();
    }
}
