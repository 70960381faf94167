package dev.balsa.node.cli;

import java.time.Duration;

/**
 * Starts the threads that tune the JVM, and stops them before it exits. A JVM without a class archive writes one at
 * its exit, and then crashes if a thread that is still running links a lambda expression. Stateless.
 */
final class HelperThreads {
    private static final Duration STOP_MAX = Duration.ofSeconds(1);

    private HelperThreads() {}

    /** @param task must end when its thread is interrupted */
    static void start(String name, Runnable task) {
        Thread thread = Thread.ofPlatform().daemon().name(name).start(task);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(thread), name + "-stop"));
    }

    private static void stop(Thread thread) {
        thread.interrupt();
        try {
            var _ = thread.join(STOP_MAX);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
