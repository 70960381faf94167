package dev.balsa.node.aof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.proto.resp.Args;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data directories written by Redis, and files that are torn, damaged or contain clock-dependent commands. */
class RedisDataTest {
    private static final RedisData.Names NAMES = RedisData.Names.DEFAULT;

    private final List<String> odd = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void the_appendonly_files_count_and_not_an_older_dump_beside_them() throws IOException {
        RedisData data = Objects.requireNonNull(RedisData.in(resource("aof-beside-old-dump"), NAMES));
        assertThat(keys(data))
                .containsEntry("0 balance", "250")
                .containsEntry("0 new", "y")
                .hasSize(2);
        assertThat(data.passedOver()).hasSize(1).allMatch(path -> path.endsWith("dump.rdb"));
    }

    @Test
    void the_dump_counts_with_appendonly_no_and_where_there_is_nothing_else() throws IOException {
        RedisData.Names off = new RedisData.Names("dump.rdb", "appendonly.aof", "appendonlydir", false);
        RedisData data = Objects.requireNonNull(RedisData.in(resource("aof-beside-old-dump"), off));
        assertThat(keys(data)).containsEntry("0 balance", "100");
        assertThat(data.passedOver()).hasSize(1).allMatch(path -> path.endsWith("appendonlydir"));
        Files.copy(resource("stream-length.rdb"), directory.resolve("other.rdb"));
        assertThat(RedisData.in(directory, NAMES)).isNull();
        assertThat(RedisData.in(directory, new RedisData.Names("other.rdb", "a", "b", true)))
                .isNotNull();
    }

    @Test
    void remarks_between_commands_are_passed_over() throws IOException {
        assertThat(keys(RedisData.at(resource("aof7-timestamps")))).containsOnlyKeys("0 balance", "0 l", "0 ttl");
    }

    @Test
    void a_dump_with_commands_behind_it_is_read_to_where_a_crash_has_cut_it() throws IOException {
        assertThat(keys(RedisData.at(resource("aof-old-truncated/appendonly.aof"))))
                .containsEntry("0 balance", "250");
        assertThat(odd).singleElement().asString().contains("at byte 202").contains("the 20 bytes");
    }

    @Test
    void a_transaction_without_its_end_is_no_transaction() throws IOException {
        Path file = write("appendonly.aof", "SET a 1", "MULTI", "SET a 2", "EXEC", "MULTI", "SET a 3", "SET b 3");
        assertThat(keys(RedisData.at(file))).containsExactly(Map.entry("0 a", "2"));
        assertThat(odd).hasSize(1);
    }

    @Test
    void every_cut_leaves_the_commands_before_it() throws IOException {
        byte[] whole = Files.readAllBytes(write("whole.aof", "SET a 1", "INCR a", "INCR a"));
        int command = (whole.length - text("SET a 1").length) / 2;
        for (int length = 1; length < whole.length; length++) {
            Path file = Files.write(directory.resolve("cut.aof"), Arrays.copyOf(whole, length));
            int complete = length < text("SET a 1").length ? 0 : 1 + (length - text("SET a 1").length) / command;
            String value = keys(RedisData.at(file)).getOrDefault("0 a", "0");
            assertThat(value).as("cut at " + length).isEqualTo("" + complete);
        }
    }

    @Test
    void only_the_last_file_may_be_torn() throws IOException {
        Files.write(directory.resolve("1"), "*2\r\n$4\r\nINCR\r\n$1\r\n".getBytes(StandardCharsets.US_ASCII));
        write("2", "SET a 1");
        Path manifest = Files.writeString(
                directory.resolve("x.manifest"),
                "file 1 seq 1 type i\nfile old seq 1 type h\nfile \"2\" seq 2 type i more 1\n");
        assertThatThrownBy(() -> keys(RedisData.at(manifest))).hasMessageContaining("is not the last file");
        Files.writeString(manifest, "file 2 seq 2 type i\nfile 1 seq 3 type i\n");
        assertThat(keys(RedisData.at(directory))).containsEntry("0 a", "1");
    }

    @Test
    void damage_in_the_middle_is_refused_with_its_place() throws IOException {
        Path file = write("appendonly.aof", "SET a 1", "SET b 2", "SET c 3");
        byte[] bytes = Files.readAllBytes(file);
        int second = text("SET a 1").length;
        for (int at : new int[] {second, second + 1, second + 4, second + 6}) {
            byte[] damaged = bytes.clone();
            damaged[at] = '?';
            Files.write(file, damaged);
            assertThatThrownBy(() -> keys(RedisData.at(file)))
                    .as("byte " + at)
                    .hasMessageContaining(file + ", byte " + second + ": ")
                    .hasMessageContaining("redis-check-aof --fix");
        }
        Files.writeString(file, "*1\r\n$8\r\nGRAPH.RO\r\n");
        assertThatThrownBy(() -> keys(RedisData.at(file))).hasMessageContaining("unknown command 'GRAPH.RO'");
    }

    /** Redis logs an explicit deletion for an expired key, and keeps using the value until then. */
    @Test
    void nothing_expires_before_the_end() throws IOException {
        Path file = write(
                "appendonly.aof",
                "SET a 5 PXAT 1000",
                "INCR a",
                "PERSIST a",
                "SET b 1",
                "PEXPIREAT b 1000",
                "SET c 1 PXAT 1000",
                "RENAME c d",
                "PEXPIREAT d 9999999999999",
                "XADD s 5-5 f v",
                "XGROUP CREATE s g 0",
                "PEXPIREAT s 1000",
                "XCLAIM s g alice 0 5-5 TIME 1700000000000 RETRYCOUNT 3 FORCE JUSTID LASTID 5-5",
                "PERSIST s");
        assertThat(keys(RedisData.at(file)))
                .containsOnlyKeys("0 a", "0 d", "0 s")
                .containsEntry("0 a", "6");
    }

    @Test
    void a_stream_is_as_long_as_its_entries_whatever_the_file_says() throws IOException {
        assertThat(keys(RedisData.at(resource("stream-length.rdb")))).containsEntry("0 orders", "5 entries");
        assertThat(odd)
                .singleElement()
                .asString()
                .contains("'orders'")
                .contains("7 entries")
                .contains("contains 5");
    }

    @Test
    void too_many_databases_are_reported_first() throws IOException {
        try (Staging staging = Staging.load(RedisData.at(resource("32-databases.rdb")), new Recorded())) {
            assertThatThrownBy(() -> staging.fitsInto(16))
                    .hasMessageContaining("database 31")
                    .hasMessageContaining("'databases 32'");
            staging.fitsInto(32);
            assertThat(staging.keys()).isEqualTo(64);
        }
    }

    private Map<String, String> keys(RedisData data) throws IOException {
        odd.clear();
        TreeMap<String, String> keys = new TreeMap<>();
        try (Staging staging = Staging.load(data, new Recorded())) {
            staging.forEach((database, entry) ->
                    keys.put(database + " " + text(entry, entry.keyOffset(), entry.keyLength()), value(entry)));
        }
        return keys;
    }

    private static String value(EntryView entry) {
        if (entry.type() == ValueType.STREAM) {
            return ((Stream) entry.large()).size() + " entries";
        }
        return entry.isInteger() ? "" + entry.integer() : text(entry, entry.valueOffset(), entry.valueLength());
    }

    private static String text(EntryView entry, long offset, int length) {
        byte[] bytes = entry.segment().asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE);
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static byte[] text(String command) {
        Args args = Args.of(command.split(" "));
        return Arrays.copyOfRange(args.array(), args.start(), args.end());
    }

    private Path write(String name, String... commands) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (String command : commands) {
            out.write(text(command));
        }
        return Files.write(directory.resolve(name), out.toByteArray());
    }

    private static Path resource(String name) {
        try {
            return Path.of(Objects.requireNonNull(RedisDataTest.class.getResource("/takeover/" + name))
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private final class Recorded implements RedisData.Listener {
        @Override
        public void odd(String line) {
            odd.add(line);
        }

        @Override
        public void moved(Path file, long bytes) {}
    }
}
