package dev.balsa.proto.search;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeMap;

/*
 * The groups report the errors among their counts:
 *
 *     failures:FIELD            the number of errors in a field
 *     error:FIELD:MESSAGE\0KEY   the time of its last error
 */

/** The keys that one replica has left out of an index, for FT.INFO. Owned by the engine thread. */
public final class IndexingErrors {
    /** Stands for an error that is not in a field, such as that of the filter. */
    public static final int NO_FIELD = -1;

    private static final String FAILURES = "failures";
    private static final String ERROR = "error:";
    private static final String NONE = "N/A";
    private static final int RECENT_MAX = 1_000;
    private static final int KEY_MAX_BYTES = 256;

    private final Map<Integer, Errors> byField = new TreeMap<>();
    private final LinkedHashSet<String> recent = new LinkedHashSet<>();
    private double lastMillis;

    private record Errors(long count, String last, double millis) {}

    /** @param isScan whether the key is unchanged, so that its error may have been counted */
    public void add(int field, String key, String message, long millis, boolean isScan) {
        String shown = key.substring(0, Math.min(key.length(), KEY_MAX_BYTES));
        if (!recent.add(shown) && isScan) {
            return;
        }
        if (recent.size() > RECENT_MAX) {
            recent.removeFirst();
        }
        lastMillis = Math.max(Math.nextUp(lastMillis), (double) millis);
        Errors before = byField.get(field);
        byField.put(field, new Errors(before == null ? 1 : before.count + 1, message + '\0' + shown, lastMillis));
    }

    public void addTo(Map<String, Double> counts) {
        byField.forEach((field, errors) -> {
            counts.merge(FAILURES, (double) errors.count, Double::sum);
            counts.put(FAILURES + ":" + field, (double) errors.count);
            counts.put(ERROR + field + ":" + errors.last, errors.millis);
        });
    }

    static long count(Partial.Counts counts) {
        return (long) counts.get(FAILURES);
    }

    static Map<String, Object> describeIndex(Partial.Counts counts) {
        return describe(counts, count(counts), ERROR);
    }

    static Map<String, Object> describeField(Partial.Counts counts, int field) {
        return describe(counts, (long) counts.get(FAILURES + ":" + field), ERROR + field + ":");
    }

    private static Map<String, Object> describe(Partial.Counts counts, long failures, String prefix) {
        String[] last = counts.counts().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(prefix))
                .max(Map.Entry.comparingByValue())
                .map(entry -> entry.getKey().split(":", 3)[2].split("\0", 2))
                .orElse(new String[] {NONE, NONE});
        Map<String, Object> errors = new LinkedHashMap<>();
        errors.put("indexing failures", failures);
        errors.put("last indexing error", last[0]);
        errors.put("last indexing error key", last[1]);
        return errors;
    }
}
