package dev.balsa.node.cli;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements systemd's notification protocol on {@code NOTIFY_SOCKET}. Sends {@code READY=1} when clients can be
 * served. Until then it extends the startup timeout while the process makes progress, for example while it loads a
 * large data set. Used by the main thread and one background thread.
 */
final class ServiceNotices {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceNotices.class);
    private static final long LOOK_SECONDS = 5;

    /** A process that uses less CPU time than this in one interval, and writes nothing, has stalled. */
    private static final Duration WORK = Duration.ofMillis(100);

    private final byte[] address;
    private final CountDownLatch served = new CountDownLatch(1);

    private ServiceNotices(byte[] address) {
        this.address = address;
    }

    interface Service {
        /** @param serving called when clients can be served */
        int run(Runnable serving) throws Exception;
    }

    /** Runs {@code service} to completion, and notifies the service manager if there is one. */
    static int follow(Service service) throws Exception {
        return follow(service, System.getenv("NOTIFY_SOCKET"));
    }

    /** @param socket null or empty if there is no service manager */
    static int follow(Service service, @Nullable String socket) throws Exception {
        if (socket == null || socket.isEmpty()) {
            return service.run(() -> {});
        }
        if (!Epoll.isAvailable()) {
            LOG.warn("NOTIFY_SOCKET cannot be used on this machine: set Type=exec in the unit");
            return service.run(() -> {});
        }
        // A leading @ represents the NUL byte of an abstract socket name.
        ServiceNotices notices =
                new ServiceNotices(socket.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8));
        Thread.ofPlatform().daemon().name("service-notices").start(notices::askForTime);
        try {
            return service.run(notices::serving);
        } finally {
            notices.served.countDown();
        }
    }

    private void serving() {
        served.countDown();
        notifyManager("READY=1\nSTATUS=ready to accept connections");
    }

    private void askForTime() {
        try {
            Duration before = worked();
            String writesBefore = writes();
            notifyManager("STATUS=starting and loading data");
            while (!served.await(LOOK_SECONDS, TimeUnit.SECONDS)) {
                Duration now = worked();
                String writes = writes();
                if (now.minus(before).compareTo(WORK) > 0 || !writes.equals(writesBefore)) {
                    notifyManager("EXTEND_TIMEOUT_USEC=" + TimeUnit.SECONDS.toMicros(LOOK_SECONDS * 12));
                }
                before = now;
                writesBefore = writes;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a text that changes when the process writes to a disk, for which it may wait without CPU time. */
    private static String writes() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/io"))) {
            return lines.filter(line -> line.startsWith("write_bytes")).collect(Collectors.joining());
        } catch (IOException | UncheckedIOException _) {
            // The kernel does not count I/O.
            return "";
        }
    }

    private static Duration worked() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private void notifyManager(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes.length).put(bytes);
        try {
            Socket socket = Socket.newSocketDomainDgram();
            try {
                socket.sendToDomainSocket(buffer, 0, bytes.length, address);
            } finally {
                socket.close();
            }
        } catch (IOException e) {
            LOG.warn("cannot send '{}' to NOTIFY_SOCKET: {}", text.replace('\n', ' '), e.toString());
        }
    }
}
