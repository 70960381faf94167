package dev.balsa.proxy.connection;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.frontend.ClientIdentity;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defense against cross-protocol scripting: a web page can make a browser send an HTTP request whose body would be
 * executed as commands. As in Redis, the connection is closed at the first line that identifies HTTP. Thread-safe.
 */
final class WebRequests {
    private static final Logger log = LoggerFactory.getLogger(WebRequests.class);
    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final AtomicLong reportedNanos = new AtomicLong(System.nanoTime() - SILENCE_NANOS);

    private WebRequests() {}

    /** Returns whether an unknown command is a line of an HTTP request. */
    static boolean isOne(Args args) {
        return args.is(0, "POST") || args.is(0, "HOST:");
    }

    /** Logs a warning, at most once a minute. */
    static void warn(ClientIdentity from) {
        long now = System.nanoTime();
        long last = reportedNanos.get();
        if (now - last >= SILENCE_NANOS && reportedNanos.compareAndSet(last, now)) {
            log.warn(
                    "closing client {}: it sent an HTTP request, possibly a cross-protocol scripting attack from a"
                            + " web page",
                    from);
        }
    }
}
