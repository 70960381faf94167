package dev.balsa.node.engine.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.value.Listpack;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What redis-server puts up with in a file is loaded from those of others; our own files must be right. */
class ForeignFileTest {
    private static final byte[] EMPTY_LISTPACK = {Listpack.EMPTY_BYTES, 0, 0, 0, 0, 0, (byte) 0xff};
    /** The id of a module's type: nine letters of 6 bits and a version. */
    private static final long MODULE = 0x1234_5678_9abc_dc01L;

    private final List<String> mended = new ArrayList<>();

    @TempDir
    private Path directory;

    /** Writes what stands between the head and the end. */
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
        assertThat(mended).hasSize(8)
                .allMatch(line -> line.matches("key 'nothing \\d+' holds nothing and is left out"));
        try (Keyspace keyspace = new Keyspace(16, 1L << 30)) {
            assertThatThrownBy(() -> RdbReader.load(file, keyspace, new Heard())).isInstanceOf(RdbException.class);
        }
    }

    @Test
    void what_modules_wrote_beside_the_keys_is_left_out_and_their_keys_are_refused_by_name() throws IOException {
        Body beside = out -> {
            out.writeByte(RdbFormat.OPCODE_MODULE_AUX);
            module(out);
            string(out, "key");
        };
        try (Keyspace keyspace = load(file("REDIS0010", beside))) {
            assertThat(keyspace.database(0).size()).isEqualTo(1);
        }
        assertThat(mended).singleElement().asString().contains("the module ");
        Path keys = file("REDIS0010", out -> {
            for (int i = 0; i < 7; i++) {
                out.writeByte(RdbFormat.TYPE_MODULE);
                out.writeString("document " + i);
                module(out);
            }
            string(out, "key");
        });
        assertThatThrownBy(() -> load(keys)).hasMessageContaining("7 keys hold data of a module")
                .hasMessageContaining("'document 0' (").hasMessageContaining("and 2 more")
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
            int ref = keyspace.database(0).find(key, 0, key.length);
            assertThat(keyspace.database(0).entry(ref).hasFieldDeadlines()).isTrue();
        }
        try (Keyspace keyspace = load(file("REDIS0099", out -> string(out, "plain")))) {
            assertThat(keyspace.database(0).size()).isEqualTo(1);
        }
        assertThatThrownBy(() -> load(file("REDIS0099", out -> {
            out.writeByte(40);
            out.writeString("novel");
        }))).hasMessageContaining("'novel'").hasMessageContaining("type 40");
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
        mended.clear();
        Keyspace keyspace = new Keyspace(16, 1L << 30);
        try (FileChannel channel = FileChannel.open(file)) {
            RdbReader.loadForeign(channel, keyspace, new Heard());
            return keyspace;
        } catch (IOException e) {
            keyspace.close();
            throw e;
        }
    }

    private final class Heard implements RdbListener {
        @Override
        public void field(String name, byte[] value) {}

        @Override
        public void moved(long bytes, long keys) {}

        @Override
        public void mended(String what) {
            mended.add(what);
        }
    }
}
