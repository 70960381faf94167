package dev.balsa.node.backup;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.node.backup.store.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A text file whose first line is the SHA-256 of the rest, as a comment that Redis ignores. Stateless. */
final class ChecksummedText {
    private static final String PREFIX = "#balsa-checksum ";

    private ChecksummedText() {}

    static byte[] encode(String text) {
        return (PREFIX + Sha256.hex(text.getBytes(StandardCharsets.UTF_8)) + "\n" + text)
                .getBytes(StandardCharsets.UTF_8);
    }

    static String decode(String name, byte[] file) throws DamagedException {
        String all = new String(file, StandardCharsets.UTF_8);
        String text = all.substring(all.indexOf('\n') + 1);
        if (!Arrays.equals(encode(text), file)) {
            throw new DamagedException(name + " is damaged: it does not match its checksum");
        }
        return text;
    }
}
