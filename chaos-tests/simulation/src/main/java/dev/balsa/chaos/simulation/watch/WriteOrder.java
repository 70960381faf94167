package dev.balsa.chaos.simulation.watch;

import dev.balsa.proto.resp.Args;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the cluster has executed the writes that carry a token. A client issues a token, and sends it as
 * the value of SET or MSET, or as the last word of EVAL. With the true order, each reply can be checked exactly and at once.
 */
public final class WriteOrder {
    private static final String PREFIX = "token:";

    private final Map<String, Write> issued = new HashMap<>();
    private final Map<String, NavigableMap<Long, Write>> byKey = new HashMap<>();
    private long position;
    private long tokens;
    private int generation;

    /** A write of one value to some keys. */
    public static final class Write {
        private final String token;
        private final List<String> keys;
        private final int ttlMillis;
        private long position;
        private boolean refused;
        private long executedMillis;

        private Write(String token, List<String> keys, int ttlMillis) {
            this.token = token;
            this.keys = keys;
            this.ttlMillis = ttlMillis;
        }

        public String token() {
            return token;
        }

        /** Returns 0 if the write has not been executed. */
        public long position() {
            return position;
        }

        /** Records that the client was told that the write has had no effect, and will have none. */
        public void refused() {
            refused = true;
        }
    }

    /** @param ttlMillis 0 for none */
    public Write issue(List<String> keys, int ttlMillis) {
        Write write = new Write(PREFIX + ++tokens, keys, ttlMillis);
        issued.put(write.token, write);
        return write;
    }

    /** Returns the number of recoveries from a lost quorum. Each generation must use its own keys. */
    public int generation() {
        return generation;
    }

    /** Forgets all writes, because a recovery drops some, and executes the others again. */
    public void nextGeneration() {
        generation++;
        issued.clear();
        byKey.clear();
    }

    /** Returns the position of the last write that was executed. */
    public long position() {
        return position;
    }

    /** Returns whether the value of an executed write has expired by a time. */
    public boolean hasExpired(String token, long millis) {
        Write write = issued.get(token);
        return write != null && write.ttlMillis > 0 && write.executedMillis + write.ttlMillis < millis;
    }

    /** Called once for each write in a log, by the first replica that executes it. */
    void executes(Args command, long logMillis) {
        int at = command.is(0, "EVAL") ? command.count() - 1 : 2;
        Write write = command.count() > at && command.length(at) < 32 ? issued.get(command.text(at)) : null;
        if (write == null) {
            return;
        }
        if (write.position != 0 || write.refused) {
            Violation.report(
                    "the write of " + write.token + " runs " + (write.refused ? "after its refusal" : "twice"));
        }
        write.position = ++position;
        write.executedMillis = logMillis;
        write.keys.forEach(key -> writesOf(key).put(position, write));
    }

    private NavigableMap<Long, Write> writesOf(String key) {
        return byKey.computeIfAbsent(key, _ -> new TreeMap<>());
    }

    /**
     * Returns the first position, not before {@code earliest}, at which a key may have had a value, or -1.
     *
     * @param token null for a missing key
     */
    public long firstPositionWith(String key, @Nullable String token, long earliest) {
        NavigableMap<Long, Write> writes = writesOf(key);
        Long current = writes.floorKey(earliest);
        if (current == null && token == null) {
            return earliest;
        }
        return writes.tailMap(current == null ? 0 : current).values().stream()
                .filter(write -> token == null ? write.ttlMillis > 0 : write.token.equals(token))
                .mapToLong(write -> Math.max(earliest, write.position))
                .findFirst()
                .orElse(-1);
    }
}
