package dev.balsa.proxy.task;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts the exceptions that end a thread or a periodic task of this process. Thread-safe. */
public final class BackgroundFailures {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundFailures.class);
    private static final AtomicLong COUNT = new AtomicLong();
    private static volatile String last = "";
    private static volatile long lastMillis;

    private BackgroundFailures() {}

    /** Records every uncaught exception of the process from now on. */
    public static void watchThreads() {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> record("thread " + thread.getName(), failure));
    }

    /** Wraps a periodic task, which an executor would otherwise cancel silently after an exception. */
    public static Runnable guarded(String name, Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                record(name, failure);
            }
        };
    }

    public static void record(String name, Throwable failure) {
        String description = name + ": " + failure;
        COUNT.incrementAndGet();
        lastMillis = System.currentTimeMillis();
        // A periodic task may fail in the same way several times a second.
        if (!description.equals(last)) {
            last = description;
            LOG.error("background task failed: {}", name, failure);
        }
    }

    public static long count() {
        return COUNT.get();
    }

    /** Returns the task and the exception of the latest failure, or the empty string. */
    public static String last() {
        return last;
    }

    /** Returns the time of the latest failure in milliseconds since the epoch, or 0. */
    public static long lastMillis() {
        return lastMillis;
    }
}
