package dev.balsa.chaos.simulation.network;

import dev.balsa.chaos.simulation.runtime.Fiber;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The substitute for a blocking socket, which tools and clients use. */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // One thread runs at a time.
public final class SimulatedSocket extends Socket {
    private final TcpSocket socket = Network.current().newSocket();
    private final List<Thread> waiting = new ArrayList<>();
    private int timeoutMillis;

    public SimulatedSocket() throws SocketException {
        super((SocketImpl) null);
        socket.onReady(() -> waiting.forEach(LockSupport::unpark));
    }

    private void await(BooleanSupplier condition, int millis, String what) throws IOException {
        waiting.add(Thread.currentThread());
        try {
            if (!Fiber.await(
                    () -> condition.getAsBoolean() || socket.error() != null || socket.isClosed(),
                    millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis))) {
                throw new SocketTimeoutException(what + " timed out");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SocketException("Closed by interrupt", e);
        } finally {
            waiting.remove(Thread.currentThread());
        }
    }

    @Override
    public void connect(SocketAddress address, int millis) throws IOException {
        socket.connect((InetSocketAddress) address);
        await(socket::isConnected, millis, "Connect");
        IOException refusal = socket.error();
        if (refusal != null) {
            throw refusal;
        }
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                await(socket::isReadable, timeoutMillis, "Read");
                return socket.read(into, offset, length);
            }

            @Override
            public int available() {
                return socket.available();
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            // Unlike a real write, this one times out, so that no client hangs on a dead machine.
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int from = offset; from < offset + length; ) {
                    await(() -> socket.writableBytes() > 0, timeoutMillis, "Write");
                    int to = Math.min(offset + length, from + socket.writableBytes());
                    socket.write(ByteBuffer.wrap(Arrays.copyOfRange(bytes, from, to)));
                    from = to;
                }
            }
        };
    }

    @Override
    public void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    public int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public void setTcpNoDelay(boolean on) {}

    @Override
    public InetAddress getLocalAddress() {
        return socket.local().getAddress();
    }

    @Override
    public void close() {
        socket.close();
    }
}
