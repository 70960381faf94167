package dev.balsa.proxy.connection;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proxy.buffer.ByteQueue;
import dev.balsa.proxy.buffer.RequestMemory;
import dev.balsa.proxy.buffer.RequestShare;
import dev.balsa.proxy.flow.ReadAhead;
import dev.balsa.proxy.frontend.LoopState;
import dev.balsa.proxy.frontend.Rejections;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;

/**
 * What a client says. {@link RequestDispatcher} takes every complete request of a read; what has to wait stays
 * undecoded in the {@link ByteQueue} and nothing more is read until it can go on. Owned by the connection's loop.
 */
final class Input {
    /** So much is read ahead of a blocking command. */
    private static final int READ_AHEAD_BYTES = 64 << 10;
    private static final long ASK_AGAIN_MILLIS = 10;

    private final Connection client;
    private final LoopState loop;
    private final RequestDispatcher execution;
    private final Answers answers;
    private final RespDecoder decoder;
    private final ByteQueue queue = new ByteQueue();
    private final ReadAhead ahead;
    private final RequestMemory memory;
    private final RequestShare share;
    /** What was read just now and is being executed without a stay in the queue. */
    private int inHand;
    /** Whether the first request in the queue has to wait for earlier ones to be answered. */
    private boolean mustWait;
    /** Whether the queue may have complete requests that were not looked at, because something was to happen first. */
    private boolean held;

    Input(Connection client, RequestDispatcher execution, Answers answers) {
        this.client = client;
        this.loop = client.loop();
        this.execution = execution;
        this.answers = answers;
        this.decoder = new RespDecoder(client.frontend().settings().requestLimits());
        this.ahead = new ReadAhead(loop.loop(), answers.output(), client::markDirty);
        this.memory = client.frontend().requestMemory(client.session().mode());
        this.share = new RequestShare(memory);
        sessionChanged();
    }

    /** Somebody has logged in, or nobody is any more: the narrower limits end or begin. */
    void sessionChanged() {
        decoder.authenticated(client.session().authenticated());
    }

    void received(ByteBuf bytes) {
        if (ahead.isBuffering()) {
            ahead.append(bytes, client.peer().channel().alloc());
            goOn();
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
            goOn();
        }
    }

    /** Executes what waits, as far as that is possible now. */
    void goOn() {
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
            // A piece a turn: others want to be served, too.
            ahead.moveTo(queue);
            client.markDirty();
        }
    }

    /** Whether something waits that {@link #goOn} may execute. */
    boolean waits() {
        return mustWait || !queue.isEmpty() || !ahead.isEmpty();
    }

    /** Whether all that the client has said was executed, but for the beginning of a request. */
    boolean isDone() {
        return !mustWait && !held && ahead.isEmpty();
    }

    /** Whether more is to be read now. */
    boolean wantsMore() {
        if (answers.isBlocked()) {
            // While it waits for other clients it is to be seen whether the client is still there.
            return queue.size() < READ_AHEAD_BYTES;
        }
        return !share.waits() && (!mustWait && !stopped() && ahead.isEmpty() || ahead.isWanted());
    }

    private boolean stopped() {
        return client.leaves() || execution.transactions().waits() || answers.full();
    }

    /** Executes complete requests; returns the position of the first byte that is not done with. */
    private int execute(byte[] array, int from, int to) {
        Args args = loop.args();
        int at = from;
        held = false;
        while (at < to && !stopped()) {
            int length = decoder.decode(array, at, to, args);
            if (length == 0) {
                return mayArrive((long) to - at + decoder.needed()) ? at : to;
            }
            if (length == RespDecoder.ERROR) {
                refuse(decoder.error());
                return to;
            }
            if (length > RequestShare.SHORT_MAX_BYTES) {
                share.arrived();
                if (at + length == to && !queue.isEmpty()) {
                    // It lies in the queue, which lets the array go because nothing is behind it.
                    args.lasting();
                }
            }
            if (args.count() > 0 && !execution.execute(args)) {
                mustWait = true;
                return at;
            }
            at += length;
        }
        held = at < to;
        if (held && client.leaves()) {
            client.talksOn();
        }
        return at;
    }

    /** The client says what is no request, or none that there is room for: it is told so, and goes. */
    private void refuse(String error) {
        loop.stats().protocolErrors++;
        execution.answerError(Rejections.NOTHING, error);
        client.closeWhenAnswered();
    }

    // -- memory for long requests -------------------------------------------------------------------------------

    /**
     * A request is to have so many bytes, as far as is known: reads on if there is memory for it, else later. False
     * if there never will be.
     */
    private boolean mayArrive(long bytes) {
        long max = longestBytes();
        if (bytes > max || share.isHopeless()) {
            // It will go on sending this one.
            client.talksOn();
            share.end();
            refuse(bytes > max ? "ERR Protocol error: invalid bulk length: " + bytes
                    + " bytes, and with this heap (-Xmx) a request may have " + max
                    : "ERR others' long requests take all memory that there is for such (-Xmx): try again");
            return false;
        }
        if (share.covers(Math.min(bytes + execution.transactions().queuedBytes(), max))) {
            queue.expect(bytes > RequestShare.SHORT_MAX_BYTES ? bytes : 0);
        } else {
            var _ = loop.loop().schedule(client::markDirty, ASK_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    /** Whether a transaction has memory for a command of so many bytes; else it is decoded again later. */
    boolean mayQueue(long bytes) {
        return mayArrive(bytes) && !share.waits();
    }

    /** No request may have more bytes. */
    long longestBytes() {
        return memory.longestBytes();
    }

    /** Gives back memory that no request needs any more. */
    void giveBack() {
        if (!share.waits() && !queue.expectsMore() && (!answers.isAlone() || answers.isBlocked())) {
            share.keep(execution.transactions().queuedBytes());
        }
    }

    /** Whether others wait for memory of a request that is the client's to go on with. */
    boolean keepsOthersWaiting() {
        boolean waitsForUs = answers.isAlone() || (mustWait || stopped()) && !answers.output().hasUnsent();
        return share.isWanted() && !waitsForUs;
    }

    // -- figures ------------------------------------------------------------------------------------------------

    /** Bytes that wait for their turn or have it, without those that were read ahead. */
    int size() {
        return queue.size() + inHand;
    }

    /** What {@link #size} is the used part of. */
    int capacity() {
        return queue.capacity();
    }

    /** What requests take that were read before their turn. */
    long aheadBytes() {
        return ahead.bytes();
    }

    /** Gives room back that is not used. */
    void trim() {
        queue.trim();
    }

    /** The connection is closed. */
    void close() {
        share.end();
        queue.clear();
        ahead.clear();
    }
}
