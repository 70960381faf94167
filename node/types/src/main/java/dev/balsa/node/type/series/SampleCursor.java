package dev.balsa.node.type.series;

import dev.balsa.node.engine.value.IdMap;
import dev.balsa.proto.series.Sample;
import org.jspecify.annotations.Nullable;

/**
 * A position among the samples of a series that are within its retention. A method that moves returns false if there is
 * no such sample. Valid until the series changes.
 */
public final class SampleCursor {
    private final SampleStore store;
    private final long oldest;
    private final @Nullable Sample extra;
    private Samples samples = new Samples(0);
    private long place;
    private int at;

    /** @param extra a sample after the stored ones */
    SampleCursor(SampleStore store, long oldest, @Nullable Sample extra) {
        this.store = store;
        this.oldest = oldest;
        this.extra = extra;
    }

    public long time() {
        return samples.times[at];
    }

    public double value() {
        return samples.values[at];
    }

    /** Moves to the first sample that is not before a time. */
    public boolean ceiling(long time) {
        load(store.around(Math.max(time, oldest)));
        at = samples.before(Math.max(time, oldest)) - 1;
        return next();
    }

    /** Moves to the last sample that is not after a time. */
    public boolean floor(long time) {
        load(store.around(Math.max(0, time)));
        at = samples.upTo(time);
        return previous();
    }

    public boolean next() {
        if (++at < samples.count) {
            return true;
        }
        long next = place == IdMap.NONE ? IdMap.NONE : store.chunks.next(place);
        if (next != IdMap.NONE) {
            load(next);
            at = 0;
        }
        return next != IdMap.NONE;
    }

    public boolean previous() {
        if (--at < 0) {
            long previous = place == IdMap.NONE ? IdMap.NONE : store.chunks.previous(place);
            if (previous == IdMap.NONE) {
                return false;
            }
            load(previous);
            at = samples.count - 1;
        }
        return time() >= oldest;
    }

    /** Returns the sample that precedes a time, unless it is NaN. */
    public @Nullable Sample before(long time) {
        return time > 0 && floor(time - 1) ? unlessNan() : null;
    }

    /** Returns the sample that follows a time, unless it is NaN. */
    public @Nullable Sample after(long time) {
        return time < Long.MAX_VALUE && ceiling(time + 1) ? unlessNan() : null;
    }

    private @Nullable Sample unlessNan() {
        return Double.isNaN(value()) ? null : new Sample(time(), value());
    }

    private void load(long chunk) {
        if (chunk != place || samples.count == 0) {
            place = chunk;
            samples = store.decode(chunk);
            if (extra != null && chunk == store.chunks.last()) {
                samples.add(extra.time(), extra.value());
            }
        }
    }
}
