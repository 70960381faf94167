package dev.balsa.node.engine.rdb;

import dev.balsa.node.engine.Database;
import org.jspecify.annotations.Nullable;

/**
 * The destination of a value that is being read. Immutable.
 *
 * @param key the key (the whole array); its value is replaced
 * @param deadlineMillis the expiry time; 0 = none
 * @param form the form hint from the field {@link RdbFormat#NEXT_FIELD} before the key. If empty, the key has no hint,
 *     and a packed value stays packed. If null, the file uses no hints, and the value gets the encoding that Redis
 *     would choose
 */
@SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
record Target(
        Database database,
        byte[] key,
        long deadlineMillis,
        @Nullable String form) {
    /** The form hint for a value that is large regardless of its elements. */
    static final String HASHTABLE = "hashtable";

    /** True if the value must have this form regardless of its elements. */
    boolean isForm(String name) {
        return name.equals(form);
    }

    /** True if the value must stay packed regardless of the limits. */
    boolean isPacked() {
        return form != null && !isForm(HASHTABLE);
    }
}
