package dev.balsa.node.command.key;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Streams;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamGroup;

/**
 * Decides which values INFO counts as {@code lazyfreed_objects}. The rule is that of Redis, where UNLINK frees a small
 * value immediately. Balsa frees memory incrementally in both cases.
 */
final class FreeEffort {
    private static final long SMALL = 64;

    private FreeEffort() {}

    /** Returns whether the value at {@code ref}, of the key in argument {@code i}, has more than a few parts. */
    static boolean isLarge(Call call, int i, long ref) {
        Database db = call.db();
        return db.isLarge(ref)
                && switch (db.type(ref)) {
                    case STRING -> false;
                    case MODULE -> true;
                    case LIST -> call.list(i, ref).size() > SMALL;
                    case SET -> db.sets().size(ref) > SMALL;
                    case HASH -> db.hashes().size(ref) > SMALL;
                    case ZSET -> members(call, ref) > SMALL;
                    case STREAM -> parts(Streams.at(db, ref)) > SMALL;
                };
    }

    private static int members(Call call, long ref) {
        call.sortedSets().open(call.db(), ref);
        return call.sortedSets().size();
    }

    private static long parts(Stream stream) {
        long parts = stream.nodeIds().size() > SMALL ? stream.nodeIds().size() : stream.radixNodes();
        if (stream.groups() > 0) {
            StreamGroup first = stream.group(0);
            parts += stream.groups() * (1 + first.pending().size());
        }
        return parts;
    }
}
