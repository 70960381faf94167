package dev.balsa.node.replica;

import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.raft.RaftFailure;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Fails every request of a batch, either as not executed or with an unknown outcome. The requests get their arguments
 * back, so that the frontend can route them again.
 *
 * @param data the entry that holds the batch's writes, or null if there are none
 */
record BatchRefusal(Batch batch, @Nullable ByteBuffer data, Refusal refusal, RaftFailure failure) {
    void rejectAll() {
        EntryReader entry = new EntryReader();
        Args args = new Args();
        if (data != null) {
            entry.wrap(data);
        }
        int readAt = 0;
        for (int i = 0; i < batch.size(); i++) {
            Request request = batch.request(i);
            if (batch.isRead(i)) {
                // A read has no effects, so it can always be retried.
                readAt = batch.readFrom(readAt, i, args);
                request.notExecuted(refusal, args);
            } else if (!entry.next(args)) {
                throw new IllegalStateException("the entry has fewer commands than its batch");
            } else if (failure instanceof RaftFailure.OutcomeUnknown(String reason)) {
                request.outcomeUnknown(reason);
            } else {
                request.notExecuted(refusal, batch.asked(i, args));
            }
        }
    }
}
