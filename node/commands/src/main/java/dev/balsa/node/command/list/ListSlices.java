package dev.balsa.node.command.list;

import dev.balsa.node.command.call.SlicedReply;
import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.engine.value.QuickList;
import dev.balsa.proto.resp.RespWriter;

/** Iterates forward over a range of a large list. */
final class ListSlices implements SlicedReply.Slices {
    private final QuickList list;
    private long left;
    private long index;

    /** @param count the number of elements starting at index {@code first}; at least 1 */
    ListSlices(QuickList list, long first, long count) {
        this.list = list;
        left = count;
        index = first;
    }

    @Override
    public boolean next(RespWriter reply, int bytes) {
        int end = reply.length() + bytes;
        Listpack pack = list.pack();
        // The offset of an element in the disk tier does not last from one slice to the next.
        long at = left > 0 ? list.seek(index) : Listpack.NONE;
        while (left > 0 && reply.length() < end) {
            if (pack.isInteger(at)) {
                reply.bulk(pack.integer(at));
            } else {
                reply.bulk(pack.memory(), pack.offset(at), pack.length(at));
            }
            index++;
            if (--left > 0) {
                at = list.next(at);
            }
        }
        return left > 0;
    }
}
