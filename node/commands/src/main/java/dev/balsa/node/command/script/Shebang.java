package dev.balsa.node.command.script;

import dev.balsa.proto.resp.InlineRequest;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The first line of a script or a library, {@code #!lua name="x"}. Stateless. */
final class Shebang {
    private Shebang() {}

    /** Its words, with quotes as in redis-cli; null if those do not balance, or a zero byte ends it for Redis. */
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

    /** Whether there are quotes in it: before there were any, such a script was refused. */
    static boolean isQuoted(byte[] text) {
        for (int i = 0; i < text.length && text[i] != '\n' && text[0] == '#'; i++) {
            if (text[i] == '"' || text[i] == '\'') {
                return true;
            }
        }
        return false;
    }
}
