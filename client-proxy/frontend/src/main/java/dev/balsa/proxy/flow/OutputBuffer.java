package dev.balsa.proxy.flow;

import dev.balsa.proxy.frontend.FrontendSettings;
import dev.balsa.proxy.frontend.LoopStats;
import dev.balsa.proxy.frontend.Session;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A client's output buffer, which writes the replies of one loop iteration together. Owned by the event loop. */
public final class OutputBuffer {
    private static final int FIRST_BYTES = 2 << 10;
    /** Once this much is collected, it is passed to the channel without waiting for the end of the iteration. */
    private static final int WRITE_BYTES = 256 << 10;

    private final Channel channel;
    private final FrontendSettings settings;
    private final LoopStats stats;
    private final Session session;
    private @Nullable ByteBuf collected;
    private long waiting;
    private long given;
    private long softSinceNanos;
    private boolean unflushed;
    private boolean ended;

    public OutputBuffer(Channel channel, FrontendSettings settings, LoopStats stats, Session session) {
        this.channel = channel;
        this.settings = settings;
        this.stats = stats;
        this.session = session;
    }

    /** Returns false if memory is exhausted. Nothing was appended then, and the client can no longer be served. */
    boolean append(byte[] bytes, int offset, int length) {
        if (ended || length == 0) {
            return true;
        }
        try {
            collect(bytes, offset, length);
            return true;
        } catch (OutOfMemoryError e) {
            // Netty's direct memory is exhausted. Drop this client; the thread that executes commands must not be
            // affected.
            return false;
        }
    }

    private void collect(byte[] bytes, int offset, int length) {
        ByteBuf buffer = collected;
        if (buffer == null) {
            buffer = channel.alloc().ioBuffer(Math.max(FIRST_BYTES, length));
            collected = buffer;
        }
        buffer.writeBytes(bytes, offset, length);
        given += length;
        if (buffer.readableBytes() >= WRITE_BYTES) {
            write();
        }
    }

    /** Adjusts the size of the replies that wait for an earlier reply by {@code bytes}. */
    public void waiting(int bytes) {
        waiting += bytes;
    }

    /** The size of the replies that wait for an earlier reply. */
    public long waitingBytes() {
        return waiting;
    }

    private void write() {
        ByteBuf buffer = collected;
        if (buffer != null) {
            collected = null;
            unflushed = true;
            stats.writes++;
            stats.netOutputBytes += buffer.readableBytes();
            var _ = channel.write(buffer, channel.voidPromise());
        }
    }

    public void flush() {
        write();
        if (unflushed) {
            unflushed = false;
            channel.flush();
        }
    }

    /**
     * Ends the connection after all collected output has been sent. Further output is discarded.
     *
     * @param end closes the connection
     */
    public void flushAndClose(Runnable end) {
        if (ended) {
            return;
        }
        ended = true;
        if (given == 0) {
            // With TLS, even an empty write would wait for the handshake, which a disconnected client never completes.
            end.run();
            return;
        }
        ByteBuf buffer = collected;
        collected = null;
        ByteBuf last = buffer == null ? channel.alloc().buffer(0) : buffer;
        var _ = channel.writeAndFlush(last).addListener(_ -> end.run());
    }

    void discard() {
        ended = true;
        waiting = 0;
        ByteBuf buffer = collected;
        if (buffer != null) {
            collected = null;
            buffer.release();
        }
    }

    /** The number of bytes that the client has not read yet. */
    public long bytes() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        long inSocket = unsent == null ? 0 : unsent.totalPendingWriteBytes();
        return waiting + inSocket + collectedBytes();
    }

    private int collectedBytes() {
        ByteBuf buffer = collected;
        return buffer == null ? 0 : buffer.readableBytes();
    }

    /** True if there is output that the client could read now. */
    public boolean hasUnsent() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return collected != null || unsent != null && unsent.totalPendingWriteBytes() > 0;
    }

    /** The approximate number of bytes that the client has read. Changes when it reads and when output is added. */
    public long taken() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        long inSocket = unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress();
        return given - inSocket - collectedBytes();
    }

    /** True if the limits should be checked before the end of the event loop iteration. */
    public boolean isLarge() {
        return waiting > WRITE_BYTES || !channel.isWritable();
    }

    public int capacity() {
        ByteBuf buffer = collected;
        return buffer == null ? 0 : buffer.capacity();
    }

    /** Returns whether the client exceeds client-output-buffer-limit and must be disconnected. */
    boolean tooMuch() {
        FrontendSettings.OutputLimit limit = session.listens() ? settings.messagesLimit() : null;
        long hard = limit != null ? limit.hardBytes() : settings.outputHardLimitBytes();
        long soft = limit != null ? limit.softBytes() : settings.outputSoftLimitBytes();
        int softSeconds = limit != null ? limit.softSeconds() : settings.outputSoftSeconds();
        // Closing a frontend's link would silently lose messages for all its subscribers; ReplyMemory bounds it
        // instead.
        if (hard == 0 && soft == 0 || limit != null && session.isFrontend()) {
            return false;
        }
        long bytes = bytes();
        if (soft == 0 || bytes <= soft) {
            softSinceNanos = 0;
        } else if (softSinceNanos == 0) {
            softSinceNanos = System.nanoTime();
        } else if (System.nanoTime() - softSinceNanos > TimeUnit.SECONDS.toNanos(softSeconds)) {
            return true;
        }
        return hard > 0 && bytes > hard;
    }
}
