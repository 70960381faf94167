package dev.balsa.node.replica;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A key and its database. The array must not be modified. */
@SuppressWarnings("ArrayRecordComponent") // compared by content
public record KeyName(int database, byte[] key) {
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyName that && database == that.database && Arrays.equals(key, that.key);
    }

    @Override
    public int hashCode() {
        return 31 * database + Arrays.hashCode(key);
    }
}
