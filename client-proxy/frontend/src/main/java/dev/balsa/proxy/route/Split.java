package dev.balsa.proxy.route;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command whose keys belong to several groups, split into one request per group. The parts execute independently, so
 * the whole is not atomic. Once all parts are answered, the reply is their merged replies or the first error. If the
 * outcome of a part is unknown, so is that of the whole. Owned by an event loop.
 */
public final class Split implements ReplySink {
    /** The way in which the parts' replies are merged. */
    enum Merge {
        VALUES,
        SUM,
        OK
    }

    /** The submitter of the parts. */
    public interface Owner {
        /** Called when a part has completed. */
        void answered(Pending part);

        /** Called when a part was not executed. It must be resubmitted or answered with an error. */
        void refused(Pending part, Refusal why, Args args);
    }

    private final Merge merge;
    private final int[] groups;
    private final List<Args> requests;
    private final int[] partOfKey;
    private final Pending[] parts;
    private int unanswered;
    private long replyBytes;
    private boolean failed;
    private @Nullable Pending whole;
    private @Nullable Owner owner;

    /**
     * @param groups the group of each part; the array may be longer
     * @param requests one for each part; valid as long as the original request
     * @param partOfKey the part index of each key of the original request
     */
    Split(Merge merge, int[] groups, List<Args> requests, int[] partOfKey) {
        this.merge = merge;
        this.groups = groups;
        this.requests = requests;
        this.partOfKey = partOfKey;
        this.parts = new Pending[requests.size()];
    }

    public int size() {
        return parts.length;
    }

    public int group(int i) {
        return groups[i];
    }

    public Args request(int i) {
        return requests.get(i);
    }

    /** Part {@code i}, after {@link #begin}. */
    public Pending part(int i) {
        return parts[i];
    }

    /** Creates the parts. All must exist before the first one may be answered. */
    public void begin(Pending answered, Owner submitter) {
        whole = answered;
        owner = submitter;
        unanswered = parts.length;
        for (int i = 0; i < parts.length; i++) {
            parts[i] = new Pending(this, answered.sender(), answered.entry()).target(groups[i], SlotMap.NONE);
        }
    }

    @Override
    public void replied(Pending part, byte[] bytes, int offset, int length) {
        replyBytes += length;
        part.keepReply(bytes, offset, replyBytes > HeapLimits.WORKING_BYTES ? 0 : length);
        ended(part);
    }

    @Override
    public void refused(Pending part, Refusal why, Args args) {
        if (owner != null) {
            owner.refused(part, why, args);
        }
    }

    @Override
    public void unknown(Pending part, String reason) {
        part.keepUnknown();
        failed = true;
        ended(part);
    }

    private void ended(Pending part) {
        if (owner != null) {
            owner.answered(part);
        }
        unanswered--;
        if (unanswered == 0 && whole != null) {
            answer(whole);
        }
    }

    private void answer(Pending to) {
        if (failed) {
            to.outcomeUnknown("the outcome of a part of " + to.entry().name() + " is unknown");
            return;
        }
        if (replyBytes > HeapLimits.WORKING_BYTES) {
            to.replyTooLong();
            return;
        }
        for (Pending part : parts) {
            if (part.kept().bytes()[0] == '-') {
                to.reply(part.kept().bytes(), 0, part.kept().length());
                return;
            }
        }
        RespWriter out = new RespWriter(256).protocol(to.protocol());
        switch (merge) {
            case OK -> out.ok();
            case SUM -> out.integer(sum());
            case VALUES -> values(out);
        }
        to.reply(out.array(), 0, out.length());
    }

    private long sum() {
        long sum = 0;
        for (Pending part : parts) {
            sum += ReplyBytes.number(part.kept().bytes(), 0);
        }
        return sum;
    }

    private void values(RespWriter out) {
        int[] at = new int[parts.length];
        for (int i = 0; i < at.length; i++) {
            at[i] = ReplyBytes.lineEnd(parts[i].kept().bytes(), 0);
        }
        out.array(partOfKey.length);
        for (int part : partOfKey) {
            byte[] reply = parts[part].kept().bytes();
            int from = at[part];
            at[part] = ReplyBytes.elementEnd(reply, from);
            out.raw(reply, from, at[part] - from);
        }
    }
}
