package dev.balsa.node.command.key;

import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.StringView;
import org.jspecify.annotations.Nullable;

/**
 * A BY or GET pattern of SORT. {@code #} is the element itself, {@code weight_*} is the string at the key formed by
 * substituting the element, and {@code object_*->field} is a hash field. Any other pattern without an asterisk has no
 * value. Immutable.
 */
final class SortPattern {
    private final byte[] text;
    private final int star;
    private final int keyEnd;
    private final boolean self;

    SortPattern(byte[] text) {
        this.text = text;
        self = text.length == 1 && text[0] == '#';
        star = star(text);
        keyEnd = star < 0 ? text.length : keyEnd(text, star);
    }

    /** Returns whether the key depends on the element. */
    boolean hasStar() {
        return star >= 0;
    }

    /**
     * The value for an element, or null if there is none. The element's view may be reused for it.
     *
     * @param lasting whether the result must outlast the next call
     */
    @Nullable
    StringView value(Database db, StringView element, boolean lasting) {
        if (self) {
            return element;
        }
        if (star < 0) {
            return null;
        }
        byte[] key = key(element.copy());
        long ref = lasting ? db.find(key, 0, key.length) : db.findBriefly(key);
        if (ref == Keyspace.MISSING) {
            return null;
        }
        db.touch(ref);
        if (keyEnd < text.length) {
            boolean found =
                    db.type(ref) == ValueType.HASH && db.hashes().find(ref, text, keyEnd + 2, text.length - keyEnd - 2);
            return found ? db.hashes().value() : null;
        }
        return db.type(ref) == ValueType.STRING ? Strings.view(db, ref, element) : null;
    }

    /** Returns the key for an element. Requires {@link #hasStar}. */
    byte[] key(byte[] element) {
        byte[] key = new byte[keyEnd - 1 + element.length];
        System.arraycopy(text, 0, key, 0, star);
        System.arraycopy(element, 0, key, star, element.length);
        System.arraycopy(text, star + 1, key, star + element.length, keyEnd - star - 1);
        return key;
    }

    /** A field name follows the arrow, unless the arrow ends the pattern. */
    private static int keyEnd(byte[] text, int star) {
        for (int i = star + 1; i + 2 < text.length; i++) {
            if (text[i] == '-' && text[i + 1] == '>') {
                return i;
            }
        }
        return text.length;
    }

    private static int star(byte[] text) {
        for (int i = 0; i < text.length; i++) {
            if (text[i] == '*') {
                return i;
            }
        }
        return -1;
    }
}
