package dev.balsa.node.cli;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd, or whoever else gave a {@code NOTIFY_SOCKET}, how a start goes: {@code READY=1} when clients are
 * served, and before that more time for as long as there is work, such as much data to read. Used by the main thread
 * and one of its own.
 */
final class ServiceNotices {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceNotices.class);
    private static final long LOOK_SECONDS = 5;

    /** Who works less in that time waits for something that does not come. */
    private static final Duration WORK = Duration.ofMillis(100);

    private final byte[] address;
    private final CountDownLatch served = new CountDownLatch(1);

    private ServiceNotices(byte[] address) {
        this.address = address;
    }

    /** What serves. */
    interface Service {
        /** @param serving called when clients can be served */
        int run(Runnable serving) throws Exception;
    }

    /** Runs {@code service} to its end, and tells who wants to know. */
    static int follow(Service service) throws Exception {
        return follow(service, System.getenv("NOTIFY_SOCKET"));
    }

    /** @param socket null, or empty: nobody wants to know */
    static int follow(Service service, @Nullable String socket) throws Exception {
        if (socket == null || socket.isEmpty()) {
            return service.run(() -> {});
        }
        if (!Epoll.isAvailable()) {
            LOG.warn("NOTIFY_SOCKET cannot be used on this machine: set Type=exec in the unit");
            return service.run(() -> {});
        }
        // An @ stands for the zero that begins a name outside of the file system.
        ServiceNotices notices = new ServiceNotices(socket.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8));
        Thread.ofPlatform().daemon().name("service-notices").start(notices::askForTime);
        try {
            return service.run(notices::serving);
        } finally {
            notices.served.countDown();
        }
    }

    private void serving() {
        served.countDown();
        say("READY=1\nSTATUS=serves clients");
    }

    private void askForTime() {
        try {
            Duration before = worked();
            say("STATUS=starts, and reads its data");
            while (!served.await(LOOK_SECONDS, TimeUnit.SECONDS)) {
                Duration now = worked();
                if (now.minus(before).compareTo(WORK) > 0) {
                    say("EXTEND_TIMEOUT_USEC=" + TimeUnit.SECONDS.toMicros(LOOK_SECONDS * 12));
                }
                before = now;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static Duration worked() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private void say(String text) {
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
            LOG.warn("NOTIFY_SOCKET does not take '{}': {}", text.replace('\n', ' '), e.toString());
        }
    }
}
