package dev.balsa.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.aof.RedisData;
import dev.balsa.node.backup.store.Sha256;
import dev.balsa.node.backup.store.Store;
import dev.balsa.node.backup.store.Stores;
import dev.balsa.node.cli.Balsa;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.testkit.ReleasedDirectory;
import dev.balsa.testkit.RawClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code restore}, {@code backup verify} and {@code backup log} on destinations that the test writes directly. */
class RestoreTest {
    /** 2026-01-01T00:00:00Z. */
    private static final long START = 1_767_225_600_000L;

    private static final String ID = "20260101T000000Z-0000";

    private final StringWriter output = new StringWriter();
    private final List<String> segments = new ArrayList<>();
    private long place;

    @TempDir
    private Path directory;

    private Store store() {
        return Stores.at(directory.resolve("backups").toString(), "");
    }

    private static byte[] log(int second, String... commands) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (String command : commands) {
            bytes.writeBytes(RawClient.frame(command.split(" ", -1)));
        }
        bytes.writeBytes(RawClient.frame("PING", "balsa:" + (START + second * 1_000L)));
        return bytes.toByteArray();
    }

    private Backup.Part put(String name, byte[] bytes) throws IOException {
        store().put(name, into -> into.write(bytes));
        return new Backup.Part(bytes.length, Sha256.hex(bytes));
    }

    private void emptyBackup(int revision) throws IOException {
        Path empty = directory.resolve("empty.rdb");
        try (Keyspace keyspace = new Keyspace(1, 1L << 30);
                var view = keyspace.snapshot()) {
            RdbWriter.save(view, empty, RdbSaveOptions.plain(0, 0));
        }
        place = log(0).length;
        put(
                ID + Backup.MANIFEST,
                new Backup(
                                ID,
                                Instant.ofEpochMilli(START),
                                "a",
                                0,
                                place,
                                put(ID + Backup.DATA, Files.readAllBytes(empty)),
                                put(ID + Backup.CHANGES, log(0)),
                                null,
                                revision,
                                Backup.Lineage.unknown(Instant.ofEpochMilli(START)))
                        .manifest());
    }

    /** Adds a segment that ends with the recovery point of that second. */
    private void segment(int second, String... commands) throws IOException {
        byte[] bytes = log(second, commands);
        Instant time = Instant.ofEpochMilli(START + second * 1_000L);
        segments.add(new LogPiece("a", place, place + bytes.length, time).name());
        put(segments.getLast(), bytes);
        place += bytes.length;
    }

    private int balsa(String command, String... options) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.add(directory.resolve("backups").toString());
        words.addAll(List.of(options));
        output.getBuffer().setLength(0);
        PrintWriter out = new PrintWriter(output, true);
        return Balsa.commandLine().setOut(out).setErr(out).execute(words.toArray(String[]::new));
    }

    /** Returns the restored keys; a hash is shown with its fields and their expiry times, relative to the start. */
    private Map<String, String> restored(String... options) throws IOException {
        Path file = directory.resolve("out.rdb");
        List<String> all = new ArrayList<>(List.of("--rdb", file.toString()));
        all.addAll(List.of(options));
        assertThat(balsa("restore", all.toArray(String[]::new)))
                .as(output::toString)
                .isZero();
        Map<String, String> keys = new TreeMap<>();
        try (Keyspace keyspace = new Keyspace(16, 1L << 30)) {
            RedisData.at(file).load(keyspace, RedisData.Listener.NONE);
            Database database = keyspace.database(0);
            for (String name : List.of("a", "b", "c", "h", "user:1")) {
                byte[] key = name.getBytes(StandardCharsets.US_ASCII);
                long ref = database.find(key, 0, key.length);
                if (ref != Keyspace.MISSING) {
                    keys.put(name, name.equals("h") ? fields(database, ref) : Long.toString(database.integer(ref)));
                }
            }
        }
        return keys;
    }

    private static String fields(Database database, long ref) {
        StringBuilder text = new StringBuilder();
        for (byte name : new byte[] {'f', 'g'}) {
            if (database.hashes().find(ref, new byte[] {name}, 0, 1)) {
                long expiry = database.hashes().expireAt();
                text.append((char) name)
                        .append('=')
                        .append(new String(database.hashes().value().copy(), StandardCharsets.US_ASCII))
                        .append(expiry == 0 ? "" : "@" + (expiry - START))
                        .append(';');
            }
        }
        return text.toString();
    }

    @ParameterizedTest
    @CsvSource({"2, 67 keys as of 2026-12-26T20:04:34.582Z", "3, 94 keys as of 2026-12-30T10:07:23.682Z"})
    void a_backup_of_an_earlier_release_is_whole(String version, String contents) throws IOException {
        Files.move(ReleasedDirectory.backups(directory).resolve(version), directory.resolve("backups"));
        assertThat(balsa("backup verify")).as("%s", output).isZero();
        assertThat(output.toString()).contains(contents);
    }

    @Test
    void a_released_log_with_relative_field_ttls_is_replayed_at_its_own_time() throws IOException {
        emptyBackup(1);
        segment(1, "HSET h f 50 g 7", "HEXPIRE h 1 FIELDS 1 f", "HEXPIRE h 1000 FIELDS 1 g");
        segment(10, "HINCRBY h f 1");
        assertThat(restored()).containsEntry("h", "f=1;g=7@1001000;");
    }

    @Test
    void keys_that_expired_during_a_slot_migration_are_gone_before_the_next_write() throws IOException {
        emptyBackup(Backup.REVISION);
        segment(
                1,
                "SET a 50 PXAT " + (START + 1_500),
                "SET b 50 PXAT " + (START + 9_000),
                "HSET h f 50 g 7",
                "HPEXPIREAT h " + (START + 1_500) + " FIELDS 1 f");
        segment(3, "PING balsa-arrived:" + (START + 2_000) + ":0-16383", "INCR a", "INCR b", "HINCRBY h f 1");
        assertThat(restored()).isEqualTo(Map.of("a", "1", "b", "51", "h", "f=1;g=7;"));
    }

    @Test
    void recovery_points_of_a_wrong_clock_hide_no_other_point() throws IOException {
        emptyBackup(Backup.REVISION);
        for (int second : new int[] {10, 3_600, 20, 5, 30}) {
            segment(second, "INCR a");
        }
        assertThat(restored("--at", "2026-01-01T00:00:15Z")).isEqualTo(Map.of("a", "1"));
        assertThat(restored("--at", "2026-01-01T00:00:25Z")).isEqualTo(Map.of("a", "3"));
        assertThat(restored("--at", "2026-01-01T00:00:30Z")).isEqualTo(Map.of("a", "5"));
        assertThat(restored()).isEqualTo(Map.of("a", "5"));
    }

    @Test
    void a_released_log_without_recovery_points_around_a_change_names_the_nearest_ones() throws IOException {
        emptyBackup(2);
        segment(1, "INCR a");
        segment(30, "INCR a");
        segment(50, "PING");
        assertThat(balsa("restore", "--at", "2026-01-01T00:00:12Z", "--rdb", directory + "/out.rdb"))
                .isEqualTo(2);
        assertThat(output.toString()).contains("use --at 2026-01-01T00:00:01Z or 2026-01-01T00:00:30Z");
        assertThat(restored("--at", "2026-01-01T00:00:45Z")).isEqualTo(Map.of("a", "2"));
    }

    @Test
    void a_refused_command_fails_verify_and_restore() throws IOException {
        emptyBackup(Backup.REVISION);
        segment(1, "SET a text", "INCR a");
        assertThat(balsa("backup verify")).isEqualTo(1);
        assertThat(output.toString()).contains("was refused", "incomplete").doesNotContain("backup verified");
        assertThat(balsa("restore", "--rdb", directory.resolve("out.rdb").toString()))
                .isEqualTo(1);
    }

    @Test
    void a_missing_segment_fails_verify_but_not_a_restore_to_an_earlier_time() throws IOException {
        emptyBackup(Backup.REVISION);
        for (int second = 1; second <= 3; second++) {
            segment(second, "INCR a");
        }
        assertThat(balsa("backup verify")).isZero();
        assertThat(balsa("backup verify", "--max-age", "1h")).isEqualTo(1);
        assertThat(output.toString()).contains("older than --max-age");
        store().delete(segments.get(1));
        assertThat(balsa("backup verify")).isEqualTo(1);
        assertThat(output.toString()).contains("is missing");
        assertThat(restored("--at", "2026-01-01T08:00:01+08:00")).isEqualTo(Map.of("a", "1"));
    }

    @Test
    void a_deletion_is_found_as_it_was_sent_although_each_group_logged_a_part() throws IOException {
        emptyBackup(Backup.REVISION);
        segment(1, "MSET a 1 b 2 c 3 user:1 4");
        segment(5, "UNLINK c", "UNLINK a b");
        assertThat(restored("--before", "DEL a b c")).containsOnlyKeys("a", "b", "c", "user:1");
        assertThat(restored("--before", "DEL a b c", "--match", "user:*", "--match", "b"))
                .containsOnlyKeys("b", "user:1");
        assertThat(output.toString()).contains("replaced");
        assertThat(Files.getPosixFilePermissions(directory.resolve("out.rdb")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void the_log_is_searched_by_key_and_command() throws IOException {
        emptyBackup(Backup.REVISION);
        segment(1, "SET a 1", "SET user:1 2");
        segment(5, "SELECT 3", "DEL a user:1", "PING balsa-emptied:all:0-100");
        assertThat(balsa("backup log", "--match", "user:*", "--command", "del,flushall"))
                .isZero();
        assertThat(output.toString().lines())
                .containsExactly("2026-01-01T00:00:01Z  db 3  DEL a user:1", "2026-01-01T00:00:01Z  db 3  FLUSHALL");
        assertThat(balsa("backup log", "--command", "LPUSH")).isEqualTo(1);
    }
}
