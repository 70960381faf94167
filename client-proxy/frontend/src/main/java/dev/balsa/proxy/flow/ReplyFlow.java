package dev.balsa.proxy.flow;

import dev.balsa.proxy.buffer.ReplyMemory;
import dev.balsa.proxy.frontend.ClientIdentity;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.LoopState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a client that reads slowly, or never, from exhausting memory. The first of three limits to be reached applies:
 *
 * <ul>
 *   <li>If client-output-buffer-limit is not set, the client is paused: no further requests are processed while
 *       {@link ReplyMemory#windowBytes} bytes are unread or, judging by recent replies, expected. A pipeline with large
 *       replies thus advances at the pace of its reader.
 *   <li>If it is set, the client is disconnected when it exceeds the limit.
 *   <li>When all replies of the process exceed {@link ReplyMemory}, the client with the largest share is disconnected.
 *       Requests that a client sends without reading (see {@link ReadAhead}) count as unread.
 * </ul>
 *
 * Owned by the connection's event loop.
 */
public final class ReplyFlow {
    private static final Logger log = LoggerFactory.getLogger(ReplyFlow.class);
    /** The assumed reply size of a new connection, until its actual replies are seen. */
    private static final int EXPECTED_FIRST_BYTES = 256 << 10;

    private static final int EXPECTED_MIN_BYTES = 4 << 10;
    private static final int BOOKED_STEP_BYTES = 16 << 10;
    /** The maximum amount of an incoming reply that is buffered before the client reads it. */
    private static final int AHEAD_MAX_BYTES = 1 << 20;

    private final Frontend frontend;
    private final LoopState loop;
    private final ClientIdentity peer;
    private final OutputBuffer output;
    /** The estimated size of a large reply: the recent maximum, which decays by 1/16 with each reply. */
    private int expectedBytes = EXPECTED_FIRST_BYTES;

    private long aheadBytes;
    private long bookedBytes;
    private boolean cut;

    public ReplyFlow(Frontend frontend, LoopState loop, ClientIdentity peer, OutputBuffer output) {
        this.frontend = frontend;
        this.loop = loop;
        this.peer = peer;
        this.output = output;
    }

    /** Returns whether request processing must pause, given {@code unanswered} requests in flight. */
    public boolean isFull(int unanswered) {
        return (long) unanswered * expectedBytes > freeBytes();
    }

    /** Returns the number of requests in flight at which {@link #isFull} becomes true. */
    public long unansweredMax() {
        return Math.floorDiv(freeBytes(), expectedBytes) + 1;
    }

    private long freeBytes() {
        long unread = !output.isLarge() || frontend.settings().outputLimited() ? 0 : output.bytes();
        return frontend.replyMemory().windowBytes() - unread;
    }

    /** Returns whether there is memory for more of a reply that the client is not reading yet. */
    boolean hasCapacity() {
        return output.bytes() < Math.min(AHEAD_MAX_BYTES, frontend.replyMemory().windowBytes());
    }

    /** Sends {@code count} replies. Each is assumed to have their mean size. */
    void append(int count, byte[] bytes, int offset, int length) {
        for (int i = 0; i < count && expectedBytes > EXPECTED_MIN_BYTES; i++) {
            expectedBytes = Math.max(EXPECTED_MIN_BYTES, expectedBytes - (expectedBytes >> 4));
        }
        expectedBytes = Math.max(length / count, expectedBytes);
        if (!output.append(bytes, offset, length)) {
            cut("out of memory for a reply of " + length + " bytes");
        }
    }

    /** Sends a push message, which does not affect the reply size estimate. */
    void push(byte[] bytes, int offset, int length) {
        if (!output.append(bytes, offset, length)) {
            cut("out of memory for a message of " + length + " bytes");
        }
    }

    /** Sets the memory used by requests that were read ahead. */
    public void readAhead(long bytes) {
        aheadBytes = bytes;
    }

    /** Checks the limits, and disconnects this or another client if they are exceeded. */
    public void check() {
        if (cut) {
            return;
        }
        if (output.tooMuch()) {
            cut(output.bytes() + " bytes of unread replies exceed client-output-buffer-limit");
            return;
        }
        long bytes = output.bytes() + aheadBytes;
        if (Math.abs(bytes - bookedBytes) >= BOOKED_STEP_BYTES) {
            book(bytes);
            if (frontend.replyMemory().isExceeded()) {
                loop.cutLargest(frontend.replyMemory());
            }
        }
    }

    private void book(long bytes) {
        frontend.replyMemory().add(bytes - bookedBytes);
        bookedBytes = bytes;
    }

    public long bookedBytes() {
        return bookedBytes;
    }

    /** Closes the connection and discards its pending output. */
    public void cut(String reason) {
        if (!cut) {
            log.warn("closing client {}: {}", peer, reason);
            loop.stats().connectionsCut++;
            close();
            var _ = peer.channel().close();
        }
    }

    /** Called when the connection is closed. */
    public void close() {
        cut = true;
        output.discard();
        book(0);
    }
}
