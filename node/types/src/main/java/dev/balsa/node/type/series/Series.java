package dev.balsa.node.type.series;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.proto.series.Sample;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/*
 * Retention is measured from the newest sample. Reads skip expired samples, and appending drops whole chunks of them.
 * A change that would move the limit back removes the rest first, so that an expired sample never returns.
 */
/** A time series. Owned by the engine thread; a snapshot reads the root from which it was forked. */
public final class Series extends ModuleValue {
    private static final int HEAP_BYTES = 320;

    private final SampleStore samples;
    private SeriesSettings settings = SeriesSettings.DEFAULT;
    private Labels labels = Labels.NONE;
    private Links links = Links.NONE;
    private long heapBytes;

    public Series(ModuleType type, ValueSpace space, boolean isCompressed) {
        this(type, space, new SampleStore(space, isCompressed));
        measure();
    }

    private Series(ModuleType type, ValueSpace space, SampleStore samples) {
        super(type, space);
        this.samples = samples;
    }

    public SampleStore samples() {
        return samples;
    }

    public SeriesSettings settings() {
        return settings;
    }

    public void settings(SeriesSettings changed) {
        if (changed.retention() != settings.retention()) {
            removeExpired();
        }
        settings = changed.shared();
    }

    public Labels labels() {
        return labels;
    }

    /** Changes the {@link #tags}. */
    public void labels(Labels changed) {
        labels = changed;
        measure();
    }

    public Links links() {
        return links;
    }

    /** May change the {@link #tags}. */
    public void links(Links changed) {
        links = changed.isEmpty() ? Links.NONE : changed;
        measure();
    }

    private void measure() {
        long bytes = HEAP_BYTES + labels.bytes() + links.heapBytes();
        space.heapChanged(bytes - heapBytes);
        heapBytes = bytes;
    }

    @Override
    public List<String> tags() {
        List<String> texts = labels.texts();
        List<String> tags = new ArrayList<>();
        for (int i = 0; i < texts.size(); i += 2) {
            tags.add(Labels.tag(texts.get(i), texts.get(i + 1)));
        }
        if (links.crossSlots()) {
            tags.add(Links.CROSS_SLOT_TAG);
        }
        return tags;
    }

    // -- samples ----------------------------------------------------------------------------------------------------

    /** Returns the earliest time that has not expired. */
    public long oldest() {
        return settings.retention() == 0 ? 0 : Math.max(0, samples.lastTime() - settings.retention());
    }

    public SampleCursor cursor() {
        return cursor(null);
    }

    /** @param extra a sample that is visited too, if it is newer than all others */
    public SampleCursor cursor(@Nullable Sample extra) {
        boolean isNewest = extra != null && (samples.isEmpty() || extra.time() > samples.lastTime());
        return new SampleCursor(samples, oldest(), isNewest ? extra : null);
    }

    /** Returns the number of samples from one time to another, inclusive. */
    public long count(long from, long to) {
        return samples.count(Math.max(from, oldest()), to);
    }

    /** Inserts or replaces a sample, unless it has expired. */
    public void put(long time, double value) {
        if (time >= oldest()) {
            samples.put(time, value);
        }
        if (settings.retention() != 0) {
            samples.dropChunksBefore(oldest());
        }
    }

    /** Removes the samples from one time to another, inclusive. */
    public void remove(long from, long to) {
        if (to >= samples.lastTime()) {
            removeExpired();
        }
        samples.remove(from, to);
    }

    private void removeExpired() {
        if (oldest() > 0) {
            samples.remove(0, oldest() - 1);
        }
    }

    // -- the whole value --------------------------------------------------------------------------------------------

    @Override
    public byte @Nullable [] packed() {
        return null;
    }

    @Override
    public long size() {
        return samples.size();
    }

    @Override
    public int touch(int depth) {
        return depth == 0 ? (int) heapBytes : samples.touch(depth - 1);
    }

    @Override
    protected LargeValue fork(ValueSpace to) {
        Series twin = with(to, samples.fork(to));
        twin.heapBytes = heapBytes;
        return twin;
    }

    @Override
    public LargeValue copy() {
        Series twin = with(space.whole(), samples.copy());
        twin.measure();
        return twin;
    }

    private Series with(ValueSpace to, SampleStore content) {
        Series twin = new Series(type(), to, content);
        twin.settings = settings;
        twin.labels = labels;
        twin.links = links.copy();
        return twin;
    }

    @Override
    public int free(int limit) {
        int work = samples.free(limit);
        if (samples.isEmpty()) {
            space.heapChanged(-heapBytes);
            heapBytes = 0;
        }
        return Math.max(1, work);
    }

    @Override
    public boolean isFreed() {
        return heapBytes == 0;
    }

    @Override
    public long compact(long position, Relocator relocator) {
        return samples.compact(position, relocator);
    }

    @Override
    public long memoryBytes() {
        return heapBytes + samples.memoryBytes();
    }

    /** Returns an estimate of {@link #memoryBytes} that is the same on all replicas. */
    public long contentBytes() {
        return heapBytes + samples.encodedBytes();
    }
}
