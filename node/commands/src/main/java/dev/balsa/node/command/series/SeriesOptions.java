package dev.balsa.node.command.series;

import static dev.balsa.proto.series.SeriesException.check;

import dev.balsa.node.type.series.DuplicatePolicy;
import dev.balsa.node.type.series.Labels;
import dev.balsa.node.type.series.SeriesSettings;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.series.SeriesException;
import dev.balsa.proto.series.SeriesWords;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The options of TS.CREATE and TS.ALTER, and of the commands that create a missing series. Used once. */
final class SeriesOptions {
    private static final long CHUNK_MIN_BYTES = 48;
    private static final long CHUNK_MAX_BYTES = 1 << 20;

    /** Covers the entries of the index for each byte of a short label. */
    private static final int HEAP_BYTES_PER_LABEL_BYTE = 8;

    private static final String LABELS = "Couldn't parse LABELS";

    /** Clients put these after the labels. In another case, they are names of labels. */
    private static final List<String> AFTER_LABELS = List.of("IGNORE", "ON_DUPLICATE", "DUPLICATE_POLICY");

    private static final List<DuplicatePolicy> POLICIES = List.of(DuplicatePolicy.values());

    private long retention;
    private long chunkBytes;
    private DuplicatePolicy policy;
    private long ignoredInterval;
    private double ignoredChange;
    private boolean isCompressed = true;
    private @Nullable Labels labels;
    private @Nullable DuplicatePolicy onDuplicate;
    private int timestampAt;

    /**
     * @param base the settings for the options that are not given
     * @param extra the option that only this command has, or an empty string
     */
    SeriesOptions(Args args, int from, SeriesSettings base, String extra) {
        retention = base.retention();
        chunkBytes = base.chunkBytes();
        policy = base.policy();
        ignoredInterval = base.ignoredInterval();
        ignoredChange = base.ignoredChange();
        for (SeriesWords in = new SeriesWords(args, from); in.hasNext(); ) {
            if (extra.equals("ON_DUPLICATE") && in.take(extra)) {
                onDuplicate = policy(in);
            } else if (extra.equals("TIMESTAMP") && in.take(extra)) {
                timestampAt = in.position();
                String _ = in.next("invalid timestamp");
            } else {
                option(in);
            }
        }
    }

    private void option(SeriesWords in) {
        switch (in.keyword("")) {
            case "RETENTION" -> retention = in.natural("Couldn't parse RETENTION");
            case "DUPLICATE_POLICY" -> policy = policy(in);
            case "UNCOMPRESSED" -> isCompressed = false;
            case "COMPRESSED" -> isCompressed = true;
            case "ENCODING" -> {
                isCompressed = in.take("COMPRESSED");
                check(isCompressed || in.take("UNCOMPRESSED"), "unknown ENCODING parameter");
            }
            case "CHUNK_SIZE" -> {
                chunkBytes = in.natural("Couldn't parse CHUNK_SIZE");
                check(
                        chunkBytes % Long.BYTES == 0 && chunkBytes >= CHUNK_MIN_BYTES && chunkBytes <= CHUNK_MAX_BYTES,
                        "CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]");
            }
            case "IGNORE" -> {
                ignoredInterval = in.natural("Couldn't parse IGNORE");
                ignoredChange = in.real("Couldn't parse IGNORE");
                check(ignoredChange >= 0, "IGNORE arguments cannot be negative");
            }
            case "LABELS" -> labels = labels(in);
            default -> throw in.unknown();
        }
    }

    private static DuplicatePolicy policy(SeriesWords in) {
        check(in.hasNext(), "Couldn't parse DUPLICATE_POLICY");
        for (DuplicatePolicy one : POLICIES) {
            if (in.take(one.name())) {
                return one;
            }
        }
        throw new SeriesException("Unknown DUPLICATE_POLICY");
    }

    private static Labels labels(SeriesWords in) {
        List<String> texts = new ArrayList<>();
        while (in.hasNext() && !AFTER_LABELS.contains(in.peek())) {
            SeriesException.checkLimit(
                    texts.size() < 2 * Labels.COUNT_MAX, "a series may have at most " + Labels.COUNT_MAX + " labels");
            String name = in.next(LABELS);
            String value = in.next(LABELS);
            check(!name.isEmpty() && !value.isEmpty() && value.chars().noneMatch(c -> "(),".indexOf(c) >= 0), LABELS);
            texts.add(name);
            texts.add(value);
        }
        return texts.isEmpty() ? Labels.NONE : new Labels(texts);
    }

    /** Returns the charge for labels. */
    static long heapBytes(Labels labels) {
        return (long) HEAP_BYTES_PER_LABEL_BYTE * labels.bytes();
    }

    SeriesSettings settings() {
        return new SeriesSettings(retention, chunkBytes, policy, ignoredInterval, ignoredChange);
    }

    boolean isCompressed() {
        return isCompressed;
    }

    /** Null if the option is not given. */
    @Nullable
    Labels labels() {
        return labels;
    }

    @Nullable
    DuplicatePolicy onDuplicate() {
        return onDuplicate;
    }

    /** The position of the argument of TIMESTAMP, or 0. */
    int timestampAt() {
        return timestampAt;
    }
}
