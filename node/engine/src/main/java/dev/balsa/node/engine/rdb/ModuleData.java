package dev.balsa.node.engine.rdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Skips the data of modules that are not built in, and records the names of their keys. Owned by one thread. */
final class ModuleData {
    private static final int NAMED_MAX = 5;

    private final List<String> named = new ArrayList<>();
    private long keys;
    private long keysWithMetadata;

    /** Skips a module's data; returns the module's name. */
    static String skip(RdbInput in) throws IOException {
        String name = ModuleFormat.name(in.readLength());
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

    /** Skips a key's value and records the key. */
    void skipKey(long id, RdbInput in, String key) throws IOException {
        String module = ModuleFormat.name(id);
        skipValues(in);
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
                    + ". Load the file into a Redis that has the module, delete these keys there, and save it again."
                    + " Time series can be copied from that Redis with 'balsa migrate --by scan'");
        }
    }
}
