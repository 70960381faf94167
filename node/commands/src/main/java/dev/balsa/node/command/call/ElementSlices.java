package dev.balsa.node.command.call;

import dev.balsa.node.engine.value.HashTable;
import dev.balsa.node.engine.value.LargeHash;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.node.engine.value.TableValue;
import dev.balsa.proto.resp.RespWriter;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The members of a large set, or the live fields and values of a large hash, in the order of SCAN. */
public final class ElementSlices implements SlicedReply.Slices {
    /** The most elements visited per step. A slice may exceed the requested size by this many elements. */
    private static final int STEP = 64;

    private final HashTable table;
    private final @Nullable LargeHash hash;
    private final long nowMillis;
    private final boolean names;
    private final boolean values;
    private final StringView view;
    /** Grows while the elements are short. */
    private int step = 1;

    private long cursor;

    /**
     * @param of a set or a hash
     * @param nowMillis fields that expire at or before this time are skipped
     * @param values whether the reply includes the values of a hash
     */
    public ElementSlices(LargeValue of, long nowMillis, boolean names, boolean values) {
        hash = of instanceof LargeHash fields ? fields : null;
        table = ((TableValue) of).table();
        view = new StringView(table.elements().memory());
        this.nowMillis = nowMillis;
        this.names = names;
        this.values = values;
    }

    @Override
    public boolean next(RespWriter reply, int bytes) {
        int end = reply.length() + bytes;
        LongConsumer visitor = element -> reply(reply, element);
        do {
            int before = reply.length();
            cursor = table.scan(cursor, step, visitor);
            step = reply.length() - before > bytes ? 1 : Math.min(STEP, 2 * step);
        } while (cursor != 0 && reply.length() < end);
        return cursor != 0;
    }

    private void reply(RespWriter reply, long element) {
        if (hash != null && hash.timed() > 0) {
            long deadline = hash.expireAt(element);
            if (deadline != 0 && deadline <= nowMillis) {
                return;
            }
        }
        if (names) {
            view.bytes(table.elements().nameOffset(element), table.elements().nameLength(element));
            Strings.reply(reply, view);
        }
        if (values && hash != null) {
            Strings.reply(reply, hash.value(element, view));
        }
    }
}
