package dev.balsa.node.metrics;

import dev.balsa.proto.slot.Slots;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntToLongFunction;

/** The execution time and the traffic of each slot on this node, for CLUSTER SLOT-STATS. Thread-safe. */
public final class SlotStats {
    private final AtomicLongArray nanos = new AtomicLongArray(Slots.COUNT);
    private final AtomicLongArray bytesIn = new AtomicLongArray(Slots.COUNT);
    private final AtomicLongArray bytesOut = new AtomicLongArray(Slots.COUNT);

    void add(int slot, long tookNanos, long requestBytes, long replyBytes) {
        nanos.addAndGet(slot, tookNanos);
        bytesIn.addAndGet(slot, requestBytes);
        bytesOut.addAndGet(slot, replyBytes);
    }

    /** Returns the metrics by their names in the reply. */
    public Map<String, IntToLongFunction> metrics() {
        Map<String, IntToLongFunction> all = new LinkedHashMap<>();
        all.put("cpu-usec", slot -> nanos.get(slot) / 1_000);
        all.put("network-bytes-in", bytesIn::get);
        all.put("network-bytes-out", bytesOut::get);
        return all;
    }
}
