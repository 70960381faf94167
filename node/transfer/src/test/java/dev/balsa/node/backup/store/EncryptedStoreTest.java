package dev.balsa.node.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backup files that can be read only with the key. */
class EncryptedStoreTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 65_536, 200_000})
    void encrypted_data_opens_only_with_the_same_key(int length) throws IOException {
        byte[] content = new byte[length];
        Arrays.fill(content, (byte) 'x');
        store("a").put("file", into -> into.write(content));
        try (InputStream in = store("a").open("file")) {
            assertThat(in.readAllBytes()).isEqualTo(content);
        }
        assertThat(Files.readString(directory.resolve("file"), java.nio.charset.StandardCharsets.ISO_8859_1))
                .doesNotContain("xxxx");
        assertThatThrownBy(() -> read("b")).hasMessageContaining("another key");
    }

    @Test
    void a_file_that_was_cut_off_or_changed_is_refused() throws IOException {
        store("a").put("file", into -> into.write(new byte[65_536 + 1]));
        Path file = directory.resolve("file");
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 21));
        assertThatThrownBy(() -> read("a")).hasMessageContaining("is truncated");
        whole[100]++;
        Files.write(file, whole);
        assertThatThrownBy(() -> read("a")).hasMessageContaining("has been modified");
        Files.writeString(file, "from before there was a key");
        assertThat(read("a")).isEqualTo(27);
    }

    private int read(String key) throws IOException {
        try (InputStream in = store(key).open("file")) {
            return in.readAllBytes().length;
        }
    }

    private Store store(String key) throws IOException {
        Path file = directory.resolve("key-" + key);
        Files.writeString(file, key.repeat(32));
        return EncryptedStore.of(new FolderStore(directory), file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\r\n"})
    void an_earlier_key_decrypts_with_any_line_end_and_the_new_key_encrypts(String lineEnd) throws IOException {
        Path old = Files.writeString(directory.resolve("old:key"), "a".repeat(32) + "\n");
        Stores.at(directory.toString(), old.toString()).put("file", into -> into.write(new byte[200_000]));
        Store rotated = Stores.at(
                directory.toString(),
                Files.writeString(directory.resolve("new"), "b".repeat(32)) + ":"
                        + Files.writeString(directory.resolve("copy"), "a".repeat(32) + lineEnd));
        try (InputStream in = rotated.open("file")) {
            assertThat(in.readAllBytes()).hasSize(200_000);
        }
        rotated.put("file", into -> into.write(1));
        assertThat(read("b")).isEqualTo(1);
        assertThatThrownBy(() -> read("a")).hasMessageContaining("NEW:OLD");
    }
}
