package dev.balsa.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Logs each of JRaft's warnings once in ten seconds. JRaft repeats them for every message while a replica or a peer is
 * down. Warnings are the same if their format and their first argument, which names the replica or the peer, are
 * equal. Thread-safe.
 */
final class RepeatedWarnings extends TurboFilter {
    static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier clock;
    private final Set<String> logged = new HashSet<>();
    private long windowStart;

    RepeatedWarnings(LongSupplier clock) {
        this.clock = clock;
        this.windowStart = clock.getAsLong();
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        boolean limited = level.isGreaterOrEqual(Level.WARN)
                && format != null
                && thrown == null
                && logger.getName().startsWith("com.alipay");
        return limited && isRepeated(format + (arguments == null || arguments.length == 0 ? "" : arguments[0]))
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }

    private synchronized boolean isRepeated(String warning) {
        long now = clock.getAsLong();
        if (now - windowStart >= WINDOW_NANOS) {
            windowStart = now;
            logged.clear();
        }
        return !logged.add(warning);
    }
}
