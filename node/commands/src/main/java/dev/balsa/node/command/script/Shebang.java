package dev.balsa.node.command.script;

import dev.balsa.proto.resp.InlineRequest;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Parses the first line of a script or a library, such as {@code #!lua name="x"}. Stateless. */
final class Shebang {
    private Shebang() {}

    /**
     * Splits the line into words, with quoting as in redis-cli. Returns null if the quotes are unbalanced or the line
     * contains a zero byte, at which Redis would end it.
     */
    static String @Nullable [] words(byte[] text, int end) {
        for (int i = 0; i < end; i++) {
            if (text[i] == 0) {
                return null;
            }
        }
        byte[][] words = InlineRequest.split(text, 0, end);
        if (words == null) {
            return null;
        }
        String[] texts = new String[words.length];
        for (int i = 0; i < texts.length; i++) {
            texts[i] = new String(words[i], StandardCharsets.ISO_8859_1);
        }
        return texts;
    }

    /** Returns whether the line contains quotes, which are rejected unless the Redis 7.2 semantics are enabled. */
    static boolean isQuoted(byte[] text) {
        for (int i = 0; i < text.length && text[i] != '\n' && text[0] == '#'; i++) {
            if (text[i] == '"' || text[i] == '\'') {
                return true;
            }
        }
        return false;
    }
}
