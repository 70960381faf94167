package dev.balsa.node.type.series;

import dev.balsa.proto.series.Accumulator;
import dev.balsa.proto.series.Aggregator;
import dev.balsa.proto.series.Buckets;

/** A compaction rule, with the bucket that it is filling. Owned by the root of its source series. */
public final class Rule {
    /** The start of the open bucket before the rule has seen a sample. */
    public static final long UNOPENED = Long.MIN_VALUE;

    private final String destination;
    private final Aggregator aggregator;
    private final Buckets buckets;
    private long openStart = UNOPENED;
    private Accumulator open = new Accumulator();

    public Rule(String destination, Aggregator aggregator, Buckets buckets) {
        this.destination = destination;
        this.aggregator = aggregator;
        this.buckets = buckets;
    }

    public String destination() {
        return destination;
    }

    public Aggregator aggregator() {
        return aggregator;
    }

    public Buckets buckets() {
        return buckets;
    }

    public long openStart() {
        return openStart;
    }

    public Accumulator open() {
        return open;
    }

    public void open(long start, Accumulator content) {
        openStart = start;
        open = content;
    }

    /** Returns an independent copy that writes to this key. */
    public Rule to(String key) {
        Rule twin = new Rule(key, aggregator, buckets);
        twin.open(openStart, new Accumulator(open.state()));
        return twin;
    }
}
