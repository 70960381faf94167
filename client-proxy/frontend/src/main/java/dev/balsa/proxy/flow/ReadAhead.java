package dev.balsa.proxy.flow;

import dev.balsa.proxy.buffer.Backlog;
import dev.balsa.proxy.buffer.ByteQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Buffers requests that are read before they can be executed. A client may write its whole pipeline before it reads the
 * first reply; if backpressure blocked its write, it would never read, and the connection would deadlock. Reading
 * therefore continues from a paused client that has briefly read nothing. Its requests wait here and count as unread
 * replies. A client that does read is subject to normal backpressure and costs no memory. Owned by the connection's
 * event loop.
 */
public final class ReadAhead {
    private static final int MOMENT_MILLIS = 20;

    private final EventLoop loop;
    private final OutputBuffer output;
    private final Runnable onLook;
    private final Backlog requests = new Backlog();
    private long taken;
    private boolean looking;
    private boolean on;

    /** @param onLook called when {@link #isWanted} should be checked again */
    public ReadAhead(EventLoop loop, OutputBuffer output, Runnable onLook) {
        this.loop = loop;
        this.output = output;
        this.onLook = onLook;
    }

    /** Returns whether to keep reading from a paused client. */
    public boolean isWanted() {
        if (on && output.taken() != taken) {
            on = false;
        }
        if (!on && !looking && output.hasUnsent()) {
            looking = true;
            taken = output.taken();
            var _ = loop.schedule(this::tick, MOMENT_MILLIS, TimeUnit.MILLISECONDS);
        }
        return on;
    }

    private void tick() {
        looking = false;
        on = output.hasUnsent() && output.taken() == taken;
        onLook.run();
    }

    /** True if newly received data must be buffered here. */
    public boolean isBuffering() {
        return on || !requests.isEmpty();
    }

    public void append(ByteBuf bytes, ByteBufAllocator allocator) {
        requests.append(bytes, allocator);
    }

    public boolean isEmpty() {
        return requests.isEmpty();
    }

    /** Moves the oldest chunk to {@code input}. */
    public void moveTo(ByteQueue input) {
        requests.moveTo(input);
    }

    /** The allocated memory, in bytes. */
    public long bytes() {
        return requests.capacity();
    }

    /** Discards the buffered requests. */
    public void clear() {
        requests.clear();
    }
}
