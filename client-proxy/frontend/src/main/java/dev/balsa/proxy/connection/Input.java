package dev.balsa.proxy.connection;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.buffer.ByteQueue;
import dev.balsa.proxy.buffer.RequestMemory;
import dev.balsa.proxy.buffer.RequestShare;
import dev.balsa.proxy.flow.ReadAhead;
import dev.balsa.proxy.frontend.LoopState;
import dev.balsa.proxy.frontend.Rejections;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;

/**
 * The input side of a connection. Every complete request of a read is passed to {@link RequestDispatcher}. A request
 * that must wait stays undecoded in the {@link ByteQueue}, and reading pauses until it can proceed. Owned by the
 * connection's event loop.
 */
final class Input {
    /** The maximum input to buffer while the client is in a blocking command. */
    private static final int READ_AHEAD_BYTES = 64 << 10;

    private static final long ASK_AGAIN_MILLIS = 10;

    private final Connection client;
    private final LoopState loop;
    private final RequestDispatcher execution;
    private final ReplyQueue answers;
    private final UserGate gate;
    private final RunCollector runs;
    private final RespDecoder decoder;
    private final ByteQueue queue = new ByteQueue();
    private final ReadAhead ahead;
    private final RequestMemory memory;
    private final RequestShare share;
    /** The number of bytes just read that are being executed directly, bypassing the queue. */
    private int inHand;
    /** True if the first request in the queue must wait for earlier ones to be answered. */
    private boolean mustWait;
    /** True if the queue may contain complete requests that were not decoded because execution was paused. */
    private boolean held;

    Input(Connection client, RequestDispatcher execution, ReplyQueue answers) {
        this.client = client;
        this.loop = client.loop();
        this.execution = execution;
        this.answers = answers;
        this.gate = client.userGate();
        this.runs = new RunCollector(client, loop.router(client.session().mode()), answers);
        this.decoder = new RespDecoder(client.frontend().settings().requestLimits());
        this.ahead = new ReadAhead(loop.loop(), answers.output(), client::markDirty);
        this.memory = client.frontend().requestMemory(client.session().mode());
        this.share = new RequestShare(memory);
        sessionChanged();
    }

    /** Called after a login or logout, to lift or apply the stricter limits for unauthenticated clients. */
    void sessionChanged() {
        decoder.authenticated(client.session().authenticated());
    }

    void received(ByteBuf bytes) {
        if (ahead.isBuffering()) {
            ahead.append(bytes, client.peer().channel().alloc());
            resume();
        } else if (queue.isEmpty() && !stopped()) {
            int length = bytes.readableBytes();
            byte[] scratch = loop.scratch(length);
            bytes.readBytes(scratch, 0, length);
            inHand = length;
            int done = execute(scratch, 0, length);
            inHand = 0;
            if (done < length && !client.leaves()) {
                queue.append(scratch, done, length - done);
            }
        } else {
            queue.append(bytes);
            resume();
        }
    }

    /** Executes as many buffered requests as possible. */
    void resume() {
        mustWait = false;
        held = !queue.isEmpty() && stopped();
        if (!queue.isEmpty() && !held) {
            int from = queue.from();
            queue.consumed(execute(queue.array(), from, queue.to()) - from);
        }
        if (client.leaves()) {
            queue.clear();
            ahead.clear();
        } else if (!ahead.isEmpty() && !mustWait && !stopped()) {
            // One chunk per event loop iteration, for fairness to other clients.
            ahead.moveTo(queue);
            client.markDirty();
        }
    }

    /** True if there is buffered input for {@link #resume} to execute. */
    boolean waits() {
        return mustWait || !queue.isEmpty() || !ahead.isEmpty();
    }

    /** True if all input has been executed, except possibly an incomplete request. */
    boolean isDone() {
        return !mustWait && !held && ahead.isEmpty();
    }

    /** True if more input should be read. */
    boolean wantsMore() {
        if (answers.isBlocked()) {
            // Keep reading from a blocked client, to detect a disconnect.
            return queue.size() < READ_AHEAD_BYTES;
        }
        return !share.waits() && (!mustWait && !stopped() && ahead.isEmpty() || ahead.isWanted());
    }

    private boolean stopped() {
        return client.leaves() || execution.transactions().waits() || answers.full();
    }

    /** Executes complete requests and returns the position of the first unconsumed byte. */
    private int execute(byte[] array, int from, int to) {
        Args args = loop.args();
        int at = from;
        int declinedTo = from; // The end of a run whose commands are executed one by one.
        held = false;
        while (at < to && !stopped()) {
            int length = decoder.decode(array, at, to, args);
            if (length == 0) {
                return mayHave(decoder.announcedArguments()) && mayArrive((long) to - at + decoder.needed()) ? at : to;
            }
            if (length == RespDecoder.ERROR) {
                loop.stats().requestsTooBig += decoder.isTooBig() ? 1 : 0;
                refuse(decoder.error());
                return to;
            }
            RunCollector.Found run = at + length < to && at >= declinedTo && !gate.isLimited()
                    ? runs.collect(decoder, args, array, at, to)
                    : null;
            if (run != null) {
                declinedTo = at + run.commands().bytes().length;
                if (execution.tryExecute(run.commands(), run.group())) {
                    at += run.commands().bytes().length;
                    continue;
                }
            }
            if (length > RequestShare.SHORT_MAX_BYTES) {
                if (!mayHave(args.count())) {
                    return to;
                }
                share.arrived();
                if (at + length == to && !queue.isEmpty()) {
                    // The request is the last one in the queue, so the queue will release the array instead of reusing
                    // it.
                    args.lasting();
                }
            }
            if (args.count() > 0 && (gate.holds() || !execution.execute(args))) {
                mustWait = true;
                return at;
            }
            gate.passed();
            if (length > RequestShare.SHORT_MAX_BYTES) {
                args.reset(new byte[0]); // The loop may be idle for a long time.
            }
            at += length;
        }
        held = at < to;
        if (held && client.leaves()) {
            client.hasUnreadInput();
        }
        return at;
    }

    /** Rejects a malformed or oversized request with an error and closes the connection. */
    private void refuse(String error) {
        loop.stats().protocolErrors++;
        execution.answerError(Rejections.NOTHING, error);
        client.closeWhenAnswered();
    }

    // -- memory for large requests ------------------------------------------------------------------------------

    /** Returns false if the request was rejected. A link may send more, because it wraps whole transactions. */
    private boolean mayHave(int arguments) {
        if (arguments <= HeapLimits.ARGUMENTS_MAX || client.session().isFrontend()) {
            return true;
        }
        refuseRest("ERR Protocol error: invalid multibulk length: " + arguments
                + " arguments, but the heap size (-Xmx) limits a command to " + HeapLimits.ARGUMENTS_MAX);
        return false;
    }

    /** Rejects a request whose rest the client will keep sending. */
    private void refuseRest(String error) {
        client.hasUnreadInput();
        share.end();
        refuse(error);
    }

    /**
     * Reserves memory for a request of the size known so far, or schedules a retry if none is available. Returns false
     * if the request was rejected.
     */
    private boolean mayArrive(long bytes) {
        long max = longestBytes();
        if (bytes > max || share.isHopeless()) {
            refuseRest(
                    bytes > max
                            ? "ERR Protocol error: invalid bulk length: " + bytes
                                    + " bytes, but the heap size (-Xmx) limits a request to " + max
                            : "ERR buffer for large requests is full; retry, or raise -Xmx");
            return false;
        }
        if (share.covers(Math.min(bytes + execution.transactions().queuedBytes(), max))) {
            queue.expect(bytes > RequestShare.SHORT_MAX_BYTES ? bytes : 0);
        } else {
            var _ = loop.loop().schedule(client::markDirty, ASK_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    /** Returns whether a transaction has memory for a command of this size. If not, it is decoded again later. */
    boolean mayQueue(long bytes) {
        return mayArrive(bytes) && !share.waits();
    }

    /** The maximum size of a request, in bytes. */
    long longestBytes() {
        return memory.longestBytes();
    }

    /** Releases reserved memory that no request needs any more. */
    void giveBack() {
        if (!share.waits() && !queue.expectsMore() && (!answers.isAlone() || answers.isBlocked())) {
            share.keep(execution.transactions().queuedBytes());
        }
    }

    /** True if other clients wait for memory held by a request whose progress depends on this client. */
    boolean keepsOthersWaiting() {
        boolean waitsForUs = answers.isAlone()
                || (mustWait || stopped()) && !answers.output().hasUnsent();
        return share.isWanted() && !waitsForUs;
    }

    // -- statistics ---------------------------------------------------------------------------------------------

    /** The number of bytes that are queued or executing, excluding read-ahead. */
    int size() {
        return queue.size() + inHand;
    }

    /** The capacity of the buffer, of which {@link #size} bytes are used. */
    int capacity() {
        return queue.capacity();
    }

    /** The memory used by requests that were read ahead. */
    long aheadBytes() {
        return ahead.bytes();
    }

    /** Releases unused buffer space. */
    void trim() {
        queue.trim();
    }

    /** Called when the connection is closed. */
    void close() {
        share.end();
        queue.clear();
        ahead.clear();
    }
}
