package dev.balsa.node.engine.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.value.Listpack;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Foreign files may have the defects that redis-server tolerates; Balsa's own files must be valid. */
class ForeignFileTest {
    private static final byte[] EMPTY_LISTPACK = {Listpack.EMPTY_BYTES, 0, 0, 0, 0, 0, (byte) 0xff};
    /** The ID of a module type: nine 6-bit letters and a version. */
    private static final long MODULE = 0x1234_5678_9abc_dc01L;

    private final List<String> repaired = new ArrayList<>();

    @TempDir
    private Path directory;

    /** Writes the content between the header and the end marker. */
    private interface Body {
        void write(RdbOutput out) throws IOException;
    }

    @Test
    void keys_that_hold_nothing_are_left_out() throws IOException {
        Path file = file("REDIS0011", out -> {
            for (int type : new int[] {ListFormat.TYPE_STRINGS, 2, 4, 5, ListFormat.TYPE_QUICKLIST_2}) {
                out.writeByte(type);
                out.writeString("nothing " + type);
                out.writeLength(0);
            }
            for (int type : new int[] {16, 17, 20}) {
                out.writeByte(type);
                out.writeString("nothing " + type);
                out.writeString(EMPTY_LISTPACK, EMPTY_LISTPACK.length);
            }
            string(out, "key");
        });
        try (Keyspace keyspace = load(file)) {
            assertThat(keyspace.database(0).size()).isEqualTo(1);
        }
        assertThat(repaired).hasSize(8).allMatch(line -> line.matches("key 'nothing \\d+' is empty and was skipped"));
        try (Keyspace keyspace = new Keyspace(16, 1L << 30)) {
            assertThatThrownBy(() -> RdbReader.load(file, keyspace, new Recorded()))
                    .isInstanceOf(RdbException.class);
        }
    }

    @Test
    void auxiliary_module_data_is_skipped_and_module_keys_are_refused_by_name() throws IOException {
        Body beside = out -> {
            out.writeByte(RdbFormat.OPCODE_MODULE_AUX);
            module(out);
            string(out, "key");
        };
        try (Keyspace keyspace = load(file("REDIS0010", beside))) {
            assertThat(keyspace.database(0).size()).isEqualTo(1);
        }
        assertThat(repaired).singleElement().asString().contains("data of module ");
        Path keys = file("REDIS0010", out -> {
            for (int i = 0; i < 7; i++) {
                out.writeByte(RdbFormat.TYPE_MODULE);
                out.writeString("document " + i);
                module(out);
            }
            string(out, "key");
        });
        assertThatThrownBy(() -> load(keys))
                .hasMessageContaining("7 keys hold data of a module")
                .hasMessageContaining("'document 0' (")
                .hasMessageContaining("and 2 more")
                .hasMessageContaining("delete these");
    }

    @Test
    void files_of_valkey_and_of_newer_servers_are_refused_by_type_alone() throws IOException {
        Path valkey = file("VALKEY080", out -> {
            out.writeByte(RdbFormat.TYPE_VALKEY_HASH);
            out.writeString("hash");
            out.writeLength(2);
            out.writeString("stays");
            out.writeString("a");
            out.writeLong(-1);
            out.writeString("dies");
            out.writeString("b");
            out.writeLong(4_000_000_000_000L);
        });
        try (Keyspace keyspace = load(valkey)) {
            byte[] key = "hash".getBytes(StandardCharsets.US_ASCII);
            long ref = keyspace.database(0).find(key, 0, key.length);
            assertThat(keyspace.database(0).entry(ref).hasFieldExpiry()).isTrue();
        }
        try (Keyspace keyspace = load(file("REDIS0099", out -> string(out, "plain")))) {
            assertThat(keyspace.database(0).size()).isEqualTo(1);
        }
        assertThatThrownBy(() -> load(file("REDIS0099", out -> {
                    out.writeByte(40);
                    out.writeString("novel");
                })))
                .hasMessageContaining("'novel'")
                .hasMessageContaining("type 40");
    }

    @Test
    void hashes_that_share_a_template_become_ordinary_hashes() throws IOException {
        Body hashes = out -> {
            out.writeByte(RdbFormat.OPCODE_HASH_TEMPLATE);
            out.writeLength(7);
            strings(out, "a", "b");
            out.writeByte(29);
            out.writeString("29");
            out.writeLength(0);
            listpack(out, "ab");
            listpack(out, "0xy");
            out.writeByte(30);
            out.writeString("30");
            listpack(out, "7xy");
            out.writeByte(31);
            out.writeString("31");
            out.writeLength(1);
            strings(out, "a", "b");
            out.writeString("x");
            out.writeString("y");
            out.writeByte(32);
            out.writeString("32");
            out.writeLength(7);
            out.writeString("x");
            out.writeString("y");
            out.writeByte(4);
            out.writeString("4");
            out.writeLength(2);
            for (String word : List.of("a", "x", "b", "y")) {
                out.writeString(word);
            }
        };
        try (Keyspace keyspace = load(file("REDIS0015", hashes))) {
            assertThat(List.of("29", "30", "31", "32"))
                    .allSatisfy(key -> assertThat(dump(keyspace, key)).isEqualTo(dump(keyspace, "4")));
        }
        Map.of("9xy", "a template that is not defined", "7x", "1 values for 2 fields")
                .forEach((values, problem) -> assertThatThrownBy(() -> load(file("REDIS0015", out -> {
                            hashes.write(out);
                            out.writeByte(30);
                            out.writeString("damaged");
                            listpack(out, values);
                        })))
                        .hasMessageContaining(problem));
    }

    @Test
    void metadata_of_keys_is_left_out_with_one_message() throws IOException {
        Body keys = out -> {
            for (String key : List.of("one", "two")) {
                out.writeByte(RdbFormat.OPCODE_KEY_METADATA);
                out.writeLength(1);
                out.writeBytes(new byte[] {'n', 'a', 'm', 'e'}, 4);
                out.writeLength(RdbFormat.MODULE_STRING);
                out.writeString("data");
                out.writeLength(RdbFormat.MODULE_EOF);
                string(out, key);
            }
        };
        try (Keyspace keyspace = load(file("REDIS0013", keys))) {
            assertThat(keyspace.database(0).size()).isEqualTo(2);
        }
        assertThat(repaired).singleElement().asString().contains("metadata");
        assertThatThrownBy(() -> load(file("VALKEY080", keys))).hasMessageContaining("unknown kind of entry: 243");
    }

    private static byte[] dump(Keyspace keyspace, String key) {
        Database database = keyspace.database(0);
        return DumpPayload.dump(database, database.find(key.getBytes(StandardCharsets.US_ASCII), 0, key.length()));
    }

    private static void strings(RdbOutput out, String... strings) throws IOException {
        out.writeLength(strings.length);
        for (String string : strings) {
            out.writeString(string);
        }
    }

    /** Writes one entry for each character; a digit is an integer. */
    private static void listpack(RdbOutput out, String entries) throws IOException {
        ByteBuffer pack = ByteBuffer.allocate(64).order(ByteOrder.LITTLE_ENDIAN);
        pack.putInt(0).putShort((short) entries.length());
        entries.chars()
                .forEach(c -> pack.put(
                        Character.isDigit(c)
                                ? new byte[] {(byte) (c - '0'), 1}
                                : new byte[] {(byte) 0x81, (byte) c, 2}));
        pack.put((byte) 0xff).putInt(0, pack.position());
        out.writeString(pack.array(), pack.position());
    }

    private static void string(RdbOutput out, String key) throws IOException {
        out.writeByte(RdbFormat.TYPE_STRING);
        out.writeString(key);
        out.writeString("value");
    }

    private static void module(RdbOutput out) throws IOException {
        out.writeLength(MODULE);
        out.writeLength(RdbFormat.MODULE_UNSIGNED);
        out.writeLength(2);
        out.writeLength(RdbFormat.MODULE_STRING);
        out.writeString("data");
        out.writeLength(RdbFormat.MODULE_EOF);
    }

    private Path file(String head, Body body) throws IOException {
        RdbOutput out = new RdbOutput(100);
        out.writeBytes(head.getBytes(StandardCharsets.US_ASCII), head.length());
        body.write(out);
        out.writeByte(RdbFormat.OPCODE_EOF);
        out.writeChecksum();
        return Files.write(directory.resolve("file.rdb"), out.toByteArray());
    }

    private Keyspace load(Path file) throws IOException {
        repaired.clear();
        Keyspace keyspace = new Keyspace(16, 1L << 30);
        try (FileChannel channel = FileChannel.open(file)) {
            RdbReader.loadForeign(channel, keyspace, new Recorded());
            return keyspace;
        } catch (IOException e) {
            keyspace.close();
            throw e;
        }
    }

    private final class Recorded implements RdbListener {
        @Override
        public void field(String name, byte[] value) {}

        @Override
        public void moved(long bytes, long keys) {}

        @Override
        public void repaired(String what) {
            repaired.add(what);
        }
    }
}
