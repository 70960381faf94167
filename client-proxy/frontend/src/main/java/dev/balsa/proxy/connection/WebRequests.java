package dev.balsa.proxy.connection;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.frontend.ClientIdentity;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a browser sends that some web page has talked into it: what stands behind the head of such a request would be
 * taken for commands. As with Redis it is cut off at its first line that gives it away. Thread-safe.
 */
final class WebRequests {
    private static final Logger log = LoggerFactory.getLogger(WebRequests.class);
    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final AtomicLong saidNanos = new AtomicLong(System.nanoTime() - SILENCE_NANOS);

    private WebRequests() {}

    /** Whether a line that is no command is one of a request of HTTP. */
    static boolean isOne(Args args) {
        return args.is(0, "POST") || args.is(0, "HOST:");
    }

    /** Says so in the log, once a minute at most. */
    static void warn(ClientIdentity from) {
        long now = System.nanoTime();
        long said = saidNanos.get();
        if (now - said >= SILENCE_NANOS && saidNanos.compareAndSet(said, now)) {
            log.warn("client {} is cut off: it speaks HTTP, as a browser does on behalf of a web page that tries to"
                    + " have commands executed", from);
        }
    }
}
