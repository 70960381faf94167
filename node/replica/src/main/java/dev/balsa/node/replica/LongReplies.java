package dev.balsa.node.replica;

import dev.balsa.node.command.call.SlicedReply;
import dev.balsa.proto.resp.ReplySpool;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Request;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams replies that are too long for one loop iteration. Each iteration writes one slice, and only as fast as
 * the client consumes it, so other clients are not delayed and little of the reply is in memory. The value is pinned,
 * so the reply reflects the time at which the read ran. Owned by the group's loop.
 */
public final class LongReplies {
    private static final Logger LOG = LoggerFactory.getLogger(LongReplies.class);
    /** A writer that has grown beyond this size for a large element is replaced. */
    private static final int KEPT_BYTES = 256 << 10;

    private static final int SPOOL_SLICE_BYTES = 128 << 10;
    /** The most memory retained for clients that read a large value while it is being modified. */
    private static final long HELD_BACK_MAX_BYTES = 256L << 20;

    private final EventLoop loop;
    private final List<LongReply> open = new ArrayList<>();
    private RespWriter writer = new RespWriter(32 << 10);
    private Runnable onEnd = () -> {};

    public LongReplies(EventLoop loop) {
        this.loop = loop;
    }

    /** Sets the listener that is called when a value is unpinned, so that memory can be reclaimed. */
    void onEnd(Runnable listener) {
        onEnd = listener;
    }

    int count() {
        return open.size();
    }

    /**
     * Sends the start of a reply. The rest is sent on demand.
     *
     * @param onComplete receives the size of the whole reply
     */
    void begin(Request request, RespWriter beginning, SlicedReply rest, LongConsumer onComplete) {
        LongReply reply = new LongReply(request, rest, onComplete);
        reply.bytes = beginning.length();
        open.add(reply);
        request.replyPart(beginning.array(), 0, beginning.length(), reply);
    }

    /** Sends a reply that has left the heap, and then its remaining slices, if any. */
    void begin(Request request, ReplySpool spool, @Nullable SlicedReply rest, LongConsumer onComplete) {
        boolean[] spooled = {true};
        LongReply reply = new LongReply(
                request,
                new SlicedReply(
                        (slice, _) -> {
                            if (!spooled[0]) {
                                return Objects.requireNonNull(rest).next(slice);
                            }
                            spooled[0] = spool.next(slice, SPOOL_SLICE_BYTES);
                            return spooled[0] || rest != null;
                        },
                        () -> {
                            spool.close();
                            if (rest != null) {
                                rest.close();
                            }
                        }),
                onComplete);
        open.add(reply);
        reply.slice();
    }

    /** Completes or aborts all open replies immediately, because their values are about to be freed. */
    void finish() {
        while (!open.isEmpty()) {
            open.getLast().finish();
        }
    }

    /** If too much memory is retained, aborts the replies to clients that are not reading and disconnects them. */
    void limit(long deferredBytes, long heapBytes) {
        if (deferredBytes <= HELD_BACK_MAX_BYTES && heapBytes <= HeapLimits.WORKING_BYTES / 2) {
            return;
        }
        for (LongReply reply : List.copyOf(open)) {
            if (!reply.wanted) {
                reply.end();
                reply.request.outcomeUnknown("the value changed too much before the client read the reply");
            }
        }
    }

    private final class LongReply implements Request.Rest {
        private final Request request;
        private final SlicedReply rest;
        private final LongConsumer onComplete;
        private long bytes;
        private boolean wanted;
        /** True if more slices follow. */
        private boolean more;

        private boolean ended;

        LongReply(Request request, SlicedReply rest, LongConsumer onComplete) {
            this.onComplete = onComplete;
            this.request = request;
            this.rest = rest;
        }

        @Override
        public void next() {
            if (loop.inEventLoop()) {
                wanted = true;
                // Not execute(): a task that resubmits itself starves socket I/O.
                var _ = loop.schedule(this::slice, 0, TimeUnit.NANOSECONDS);
            } else {
                loop.execute(() -> {
                    wanted = true;
                    slice();
                });
            }
        }

        @Override
        public void cancel() {
            if (loop.inEventLoop()) {
                end();
            } else {
                loop.execute(this::end);
            }
        }

        private void slice() {
            if (ended) {
                return;
            }
            wanted = false;
            RespWriter slice = writer();
            if (!write(slice)) {
                return;
            }
            if (more) {
                request.replyPart(slice.array(), 0, slice.length(), this);
            } else {
                end();
                request.reply(slice.array(), 0, slice.length());
            }
        }

        void finish() {
            RespWriter slice = writer();
            do {
                if (!write(slice)) {
                    return;
                }
            } while (more && slice.length() < HeapLimits.STREAMED_FROM_BYTES);
            end();
            if (more) {
                request.outcomeUnknown("the replica has released its data before the client read the reply");
            } else {
                request.reply(slice.array(), 0, slice.length());
            }
        }

        /** Returns false on failure, after failing the request so that the client does not wait forever. */
        private boolean write(RespWriter slice) {
            try {
                int from = slice.length();
                more = rest.next(slice);
                bytes += slice.length() - from;
                if (!more) {
                    onComplete.accept(bytes);
                }
                return true;
            } catch (RuntimeException bug) {
                LOG.error("failed to produce a long reply to {}", request.spec().name(), bug);
                end();
                request.outcomeUnknown("the reply failed");
                return false;
            }
        }

        void end() {
            if (!ended) {
                ended = true;
                open.remove(this);
                rest.close();
                onEnd.run();
            }
        }

        private RespWriter writer() {
            if (writer.array().length > KEPT_BYTES) {
                writer = new RespWriter(32 << 10);
            }
            writer.reset();
            writer.protocol(request.protocol());
            return writer;
        }
    }
}
