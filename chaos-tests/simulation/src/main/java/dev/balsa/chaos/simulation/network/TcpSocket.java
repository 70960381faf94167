package dev.balsa.chaos.simulation.network;

import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One end of a TCP connection, as the kernel sees it: an ordered byte stream with flow control, FIN and RST. */
final class TcpSocket {
    /** One delivery in this many splits a segment, so that the reader sees a part of a message. */
    private static final int SPLIT_ONE_IN = 16;
    /** After this time, a keepalive probe finds out that the peer's machine has restarted. */
    private static final long KEEPALIVE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Network network;
    private final Scheduler scheduler;
    private final Machine machine;
    private final InetSocketAddress local;
    private final Queue<ByteBuffer> inFlight = new ArrayDeque<>();
    private final Queue<ByteBuffer> received = new ArrayDeque<>();
    private Runnable onReady = () -> {};
    private @Nullable TcpSocket peer;
    private @Nullable IOException error;
    /** The bytes that were written, and that the peer has not read. */
    private int unreadBytes;

    private long delayNanos;
    private boolean connected;
    private boolean transmitting;
    private boolean holding;
    private boolean outputShutDown;
    private boolean endOfInput;
    private boolean resetsPeer;
    private boolean closed;

    TcpSocket(Network network, Machine machine, InetSocketAddress local) {
        this.network = network;
        this.scheduler = network.scheduler();
        this.machine = machine;
        this.local = local;
    }

    Machine machine() {
        return machine;
    }

    InetSocketAddress local() {
        return local;
    }

    @Nullable
    InetSocketAddress remote() {
        return peer == null ? null : peer.local;
    }

    /** Sets the listener for every change of the state. It must not block. */
    void onReady(Runnable listener) {
        onReady = listener;
    }

    boolean isConnected() {
        return connected;
    }

    boolean leadsTo(int port) {
        return peer != null && peer.local.getPort() == port;
    }

    boolean touches(Machine end) {
        return machine.equals(end) || peer != null && peer.machine.equals(end);
    }

    /** Sets a delay for the bytes that this end sends, in addition to that of the network. */
    void delay(long nanos) {
        delayNanos = nanos;
    }

    boolean hasDeadPeer() {
        return peer != null && !peer.machine.isPowered();
    }

    boolean isClosed() {
        return closed;
    }

    boolean isOutputShutDown() {
        return outputShutDown;
    }

    /** Returns why the connection was refused or has broken, or null. */
    @Nullable
    IOException error() {
        return error;
    }

    void connect(InetSocketAddress remote) {
        Machine target = network.machine(remote.getHostString());
        scheduler.after(network.delayNanos(), () -> {
            Consumer<TcpSocket> listener = network.listener(remote);
            if (closed || target == null) {
                return;
            }
            if (!network.passes(machine, target) || !network.passes(target, machine)) {
                scheduler.after(5 * Network.RETRANSMIT_NANOS, () -> connect(remote));
            } else if (listener == null) {
                scheduler.after(network.delayNanos(), () -> fail(new ConnectException("Connection refused")));
            } else {
                TcpSocket accepted = network.newSocket(target, remote);
                accepted.peer = this;
                accepted.connected = true;
                peer = accepted;
                listener.accept(accepted);
                scheduler.after(network.delayNanos(), () -> {
                    connected = true;
                    onReady.run();
                });
            }
        });
    }

    private void fail(IOException cause) {
        if (error == null) {
            error = cause;
            inFlight.clear();
            received.clear();
            onReady.run();
        }
    }

    /** Breaks the connection at both ends. The data in flight is lost. */
    void abort() {
        TcpSocket other = peer;
        if (other != null) {
            fail(new SocketException("Connection reset"));
            scheduler.after(network.delayNanos(), () -> other.fail(new SocketException("Connection reset")));
        }
    }

    /** Holds back what this end sends for a while, and then breaks it. The peer gets those bytes later still. */
    void abortAndDeliverLate(long holdNanos, long lateNanos) {
        TcpSocket other = peer;
        if (other == null || holding) {
            return;
        }
        holding = true;
        scheduler.after(holdNanos, () -> {
            List<ByteBuffer> held = List.copyOf(inFlight);
            fail(new SocketException("Connection reset"));
            scheduler.after(lateNanos, () -> {
                if (other.error == null && !other.closed) {
                    other.received.addAll(held);
                    other.onReady.run();
                }
                scheduler.after(network.delayNanos(), () -> other.fail(new SocketException("Connection reset")));
            });
        });
    }

    // -- sending ----------------------------------------------------------------------------------------------------

    int writableBytes() {
        return network.windowBytes() - unreadBytes;
    }

    /** @param bytes at most {@link #writableBytes}, which the caller must not modify afterwards */
    void write(ByteBuffer bytes) throws IOException {
        if (error != null || outputShutDown) {
            throw new SocketException("Broken pipe");
        }
        unreadBytes += bytes.remaining();
        inFlight.add(bytes);
        transmit();
    }

    void shutDownOutput() {
        outputShutDown = true;
        transmit();
    }

    /** As on Linux, unread input turns the FIN into an RST. A machine without power sends neither. */
    void close() {
        if (!closed) {
            closed = true;
            network.closed(this);
            resetsPeer = !received.isEmpty();
            if (machine.isPowered()) {
                shutDownOutput();
            } else {
                inFlight.clear();
                Optional.ofNullable(peer).ifPresent(other -> scheduler.after(KEEPALIVE_NANOS, other::transmit));
            }
            onReady.run();
        }
    }

    private void transmit() {
        TcpSocket other = peer;
        if (!transmitting && other != null) {
            transmitting = true;
            scheduler.after(network.delayNanos() + delayNanos, () -> deliver(other));
        }
    }

    private void deliver(TcpSocket other) {
        if (holding) {
            return;
        }
        if (error == null && !network.passes(machine, other.machine)) {
            scheduler.after(Network.RETRANSMIT_NANOS, () -> deliver(other));
            return;
        }
        transmitting = false;
        if (error != null) {
            return;
        }
        if (other.closed) {
            resetBy(other);
        } else if (resetsPeer) {
            other.fail(new SocketException("Connection reset"));
        } else if (other.error == null) {
            handOver(other);
            other.onReady.run();
        }
    }

    private void resetBy(TcpSocket other) {
        scheduler.after(network.delayNanos(), () -> {
            if (network.passes(other.machine, machine)) {
                fail(new SocketException("Connection reset"));
            } else if (!closed) {
                scheduler.after(Network.RETRANSMIT_NANOS, this::transmit);
            }
        });
    }

    private void handOver(TcpSocket other) {
        // The number of random draws must not depend on the length, which may differ between machines.
        boolean splits = scheduler.random().nextInt(SPLIT_ONE_IN) == 0;
        double share = scheduler.random().nextDouble();
        ByteBuffer first = inFlight.peek();
        if (splits && first != null && first.remaining() > 1) {
            int length = 1 + (int) (share * (first.remaining() - 1));
            other.received.add(first.slice(first.position(), length));
            first.position(first.position() + length);
            transmit();
        } else {
            other.received.addAll(inFlight);
            inFlight.clear();
            other.endOfInput = outputShutDown;
        }
    }

    // -- receiving --------------------------------------------------------------------------------------------------

    /** Returns whether {@link #read} would return something other than 0. */
    boolean isReadable() {
        return !received.isEmpty() || endOfInput || error != null || closed;
    }

    int available() {
        int bytes = 0;
        for (ByteBuffer segment : received) {
            bytes += segment.remaining();
        }
        return bytes;
    }

    /** Returns the number of bytes read, which is 0 if none have arrived, or -1 at the end of the stream. */
    int read(byte[] into, int offset, int length) throws IOException {
        if (error != null || closed) {
            throw new SocketException(closed ? "Socket closed" : "Connection reset");
        }
        int count = 0;
        while (count < length && !received.isEmpty()) {
            ByteBuffer segment = received.element();
            int part = Math.min(length - count, segment.remaining());
            segment.get(into, offset + count, part);
            count += part;
            if (!segment.hasRemaining()) {
                received.remove();
            }
        }
        if (count > 0 && peer != null) {
            boolean wasFull = peer.writableBytes() == 0;
            peer.unreadBytes -= count;
            if (wasFull) {
                scheduler.after(network.delayNanos(), peer.onReady);
            }
        }
        return count == 0 && endOfInput ? -1 : count;
    }
}
