package dev.balsa.node.engine.rdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/*
 *     module      nine letters of 6 bits, then the module's 10-bit version        encoded as a length
 *     kind value  kind value ...  0                                               the kind determines the value's
 *     length
 */

/** Skips the module data in a file and records the names of module keys. Owned by one thread. */
final class ModuleData {
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final int NAME_LETTERS = 9;
    private static final int LETTER_BITS = 6;
    private static final int VERSION_BITS = 10;
    private static final int NAMED_MAX = 5;

    private final List<String> named = new ArrayList<>();
    private long keys;
    private long keysWithMetadata;

    /** Skips a module's data; returns the module's name. */
    static String skip(RdbInput in) throws IOException {
        String name = name(in.readLength());
        skipValues(in);
        return name;
    }

    /** Skips the metadata of the next key: a count, and for each class its id and values. True for the first key. */
    boolean skipKeyMetadata(RdbInput in) throws IOException {
        for (long classes = in.readLength(); classes > 0; classes--) {
            in.skip(Integer.BYTES);
            skipValues(in);
        }
        return keysWithMetadata++ == 0;
    }

    private static void skipValues(RdbInput in) throws IOException {
        while (true) {
            long kind = in.readLength();
            if (kind == RdbFormat.MODULE_EOF) {
                return;
            }
            if (kind == RdbFormat.MODULE_SIGNED || kind == RdbFormat.MODULE_UNSIGNED) {
                in.readLength();
            } else if (kind == RdbFormat.MODULE_FLOAT) {
                in.skip(Float.BYTES);
            } else if (kind == RdbFormat.MODULE_DOUBLE) {
                in.skip(Double.BYTES);
            } else if (kind == RdbFormat.MODULE_STRING) {
                in.readString();
            } else {
                throw in.problem("unknown kind of module data: " + Long.toUnsignedString(kind));
            }
        }
    }

    private static String name(long id) {
        StringBuilder name = new StringBuilder();
        for (int i = NAME_LETTERS - 1; i >= 0; i--) {
            name.append(LETTERS.charAt((int) (id >>> (VERSION_BITS + i * LETTER_BITS)) & (LETTERS.length() - 1)));
        }
        return name.toString();
    }

    /** Skips a key's value and records the key. */
    void skipKey(RdbInput in, String key) throws IOException {
        String module = skip(in);
        keys++;
        if (named.size() < NAMED_MAX) {
            named.add("'" + key + "' (" + module + ")");
        }
    }

    /** Fails the load if keys were skipped, so that they are not lost silently. */
    void refuseKeys(RdbInput in) throws RdbException {
        if (keys > 0) {
            String more = keys > named.size() ? " and " + (keys - named.size()) + " more" : "";
            throw in.problem((keys == 1 ? "a key holds" : keys + " keys hold") + " data of a module, which only that"
                    + " module can read: " + String.join(", ", named) + more
                    + ". Load the file into a Redis that has the module, delete these keys there, and save it again");
        }
    }
}
