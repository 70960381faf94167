package dev.balsa.proxy.flow;

import dev.balsa.proxy.buffer.Backlog;
import dev.balsa.proxy.buffer.ByteQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Requests that are read before their turn has come. A client may write all that it has to say before it reads the
 * first reply. Held up in its writing, it would never read, and so never be let go on. So who is held up and takes
 * nothing for a moment is read from all the same; what it says waits here, and counts with the replies that it does not
 * read. Who does read is held up as before, and costs no memory. Owned by the connection's loop.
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

    /** @param onLook called when {@link #isWanted} is to be asked again */
    public ReadAhead(EventLoop loop, OutputBuffer output, Runnable onLook) {
        this.loop = loop;
        this.output = output;
        this.onLook = onLook;
    }

    /** Whether a client that is held up is to be read from. */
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

    /** Whether what arrives now has to wait here. */
    public boolean isBuffering() {
        return on || !requests.isEmpty();
    }

    public void append(ByteBuf bytes, ByteBufAllocator allocator) {
        requests.append(bytes, allocator);
    }

    public boolean isEmpty() {
        return requests.isEmpty();
    }

    /** Gives back the oldest of it. */
    public void moveTo(ByteQueue input) {
        requests.moveTo(input);
    }

    /** What it takes. */
    public long bytes() {
        return requests.capacity();
    }

    /** Nothing of it is wanted any more. */
    public void clear() {
        requests.clear();
    }
}
