package dev.balsa.proxy.flow;

import dev.balsa.proxy.frontend.FrontendSettings;
import dev.balsa.proxy.frontend.LoopStats;
import dev.balsa.proxy.frontend.Session;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Replies on their way to a client: collected during a turn of the loop, then written at once. Owned by the loop. */
public final class OutputBuffer {
    private static final int FIRST_BYTES = 2 << 10;
    /** So much is handed to the socket before the turn ends. */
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

    /** False if there is no memory for it: then nothing was taken, and the client cannot be answered any more. */
    boolean append(byte[] bytes, int offset, int length) {
        if (ended || length == 0) {
            return true;
        }
        try {
            collect(bytes, offset, length);
            return true;
        } catch (OutOfMemoryError e) {
            // Netty's memory outside the heap. One client goes; whoever executes commands must not notice.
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

    /** Replies of {@code bytes} more wait for one before them. */
    public void waiting(int bytes) {
        waiting += bytes;
    }

    /** Replies that wait for one before them. */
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
     * Ends the connection when everything collected was sent; nothing is taken any more.
     *
     * @param end closes it
     */
    public void flushAndClose(Runnable end) {
        if (ended) {
            return;
        }
        ended = true;
        if (given == 0) {
            // With TLS even an empty write would wait for a handshake, which a client that is gone never ends.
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

    /** Bytes that the client has not taken yet. */
    public long bytes() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        long inSocket = unsent == null ? 0 : unsent.totalPendingWriteBytes();
        return waiting + inSocket + collectedBytes();
    }

    private int collectedBytes() {
        ByteBuf buffer = collected;
        return buffer == null ? 0 : buffer.readableBytes();
    }

    /** Whether the client could take something now. */
    public boolean hasUnsent() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return collected != null || unsent != null && unsent.totalPendingWriteBytes() > 0;
    }

    /** Changes when something is given to the client, and when it takes something: about what it has taken in all. */
    public long taken() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        long inSocket = unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress();
        return given - inSocket - collectedBytes();
    }

    /** Whether it is worth to look at the limits before the turn ends. */
    public boolean isLarge() {
        return waiting > WRITE_BYTES || !channel.isWritable();
    }

    public int capacity() {
        ByteBuf buffer = collected;
        return buffer == null ? 0 : buffer.capacity();
    }

    /** Whether client-output-buffer-limit says that the client must go. */
    boolean tooMuch() {
        FrontendSettings.OutputLimit limit = session.listens() ? settings.messagesLimit() : null;
        long hard = limit != null ? limit.hardBytes() : settings.outputHardLimitBytes();
        long soft = limit != null ? limit.softBytes() : settings.outputSoftLimitBytes();
        int softSeconds = limit != null ? limit.softSeconds() : settings.outputSoftSeconds();
        // All listeners behind a frontend would lose messages unawares; the memory for replies bounds its link.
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
