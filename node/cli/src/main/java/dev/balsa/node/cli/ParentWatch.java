package dev.balsa.node.cli;

import java.io.IOException;

/**
 * Exits this process when its parent exits for any reason. The parent holds the other end of standard input, which the
 * operating system then closes. Stateless; uses one daemon thread.
 */
final class ParentWatch {
    /** The process is halted if a graceful stop takes longer than this. */
    private static final long STOP_MAX_MILLIS = 5_000;

    private ParentWatch() {}

    static void start() {
        Thread.ofPlatform().daemon().name("parent-watch").start(ParentWatch::watch);
    }

    private static void watch() {
        try {
            while (System.in.read() >= 0) {
                // The parent sends nothing; wait for end of file.
            }
        } catch (IOException e) {
            // Treat a broken pipe as end of file.
        }
        Thread.ofPlatform().daemon().name("last-resort").start(() -> {
            try {
                Thread.sleep(STOP_MAX_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            Runtime.getRuntime().halt(1);
        });
        System.exit(0);
    }
}
