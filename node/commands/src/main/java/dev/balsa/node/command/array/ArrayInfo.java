package dev.balsa.node.command.array;

import static dev.balsa.node.command.call.ModuleRows.require;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.type.array.ArrayReader;
import dev.balsa.node.type.array.LargeArray;
import dev.balsa.proto.resp.RespWriter;

/**
 * ARINFO. The fields of the layout describe the slices in which Redis would store these elements, so that they are the
 * same on all replicas. One instance serves one call.
 */
final class ArrayInfo {
    private static final int SLICE_BITS = 12;
    private static final long SLICE_SIZE = 1 << SLICE_BITS;

    /** A directory has this many slices at most, as a power of two. A second level leads to further directories. */
    private static final int DIRECTORY_BITS = 11;

    private static final int SPARSE_MAX = 10;
    private static final int CAPACITY_MIN = 4;

    private long slices;
    private long lastSlice;
    private long directories;
    private long denseSlices;
    private long denseElements;
    private long denseCapacity;
    private long sparseCapacity;

    private ArrayInfo() {}

    // ARINFO key [FULL]
    static void run(Call call) {
        boolean full = call.args().count() > 2;
        require(!full || call.args().count() == 3 && call.args().is(2, "FULL"), CommandError.SYNTAX);
        ArrayReader array = ArrayArguments.reader(ArrayArguments.key(call));
        require(array.size() > 0, "ERR no such key");
        ArrayInfo info = new ArrayInfo();
        info.measure(array, full);
        info.write(array, full, call.reply());
    }

    private void measure(ArrayReader array, boolean full) {
        for (boolean more = array.ceiling(0); more; ) {
            long first = array.index();
            long slice = first >>> SLICE_BITS;
            directories += slices == 0 || slice >>> DIRECTORY_BITS != lastSlice >>> DIRECTORY_BITS ? 1 : 0;
            slices++;
            lastSlice = slice;
            long count = 0;
            long last = first;
            for (; full && more && array.index() >>> SLICE_BITS == slice; more = array.next()) {
                count++;
                last = array.index();
            }
            if (count > SPARSE_MAX) {
                denseSlices++;
                denseElements += count;
                denseCapacity += powerAbove(last - first);
            } else if (full) {
                sparseCapacity += Math.clamp(powerAbove(count - 1), CAPACITY_MIN, SPARSE_MAX);
            } else {
                long next = (slice + 1) << SLICE_BITS;
                more = next != 0 && array.ceiling(next);
            }
        }
    }

    private static long powerAbove(long number) {
        return Math.max(1, Long.highestOneBit(number) << 1);
    }

    private void write(ArrayReader array, boolean full, RespWriter reply) {
        boolean isFlat = lastSlice >>> DIRECTORY_BITS == 0;
        reply.map(full ? 12 : 7);
        reply.entry("count", array.size());
        reply.bulk("len");
        ArrayReads.writeIndex(reply, array.length());
        reply.bulk("next-insert-index");
        ArrayReads.writeIndex(reply, array.cursor() == LargeArray.INDEX_MAX + 1 ? 0 : array.cursor());
        reply.entry("slices", slices);
        reply.entry(
                "directory-size", isFlat ? powerAbove(lastSlice) : Math.max(CAPACITY_MIN, powerAbove(directories - 1)));
        reply.entry("super-dir-entries", isFlat ? 0 : directories);
        reply.entry("slice-size", SLICE_SIZE);
        if (full) {
            reply.entry("dense-slices", denseSlices);
            reply.entry("sparse-slices", slices - denseSlices);
            writeRatio(reply, "avg-dense-size", denseCapacity, denseSlices);
            writeRatio(reply, "avg-dense-fill", denseElements, denseCapacity);
            writeRatio(reply, "avg-sparse-size", sparseCapacity, slices - denseSlices);
        }
    }

    private static void writeRatio(RespWriter reply, String name, long part, long whole) {
        reply.bulk(name);
        reply.real(whole == 0 ? 0 : (double) part / whole);
    }
}
