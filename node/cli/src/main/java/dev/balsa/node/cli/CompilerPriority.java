package dev.balsa.node.cli;

import dev.balsa.proxy.transport.ThreadPriority;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of the JVM's optimizing compiler (C2) below that of request processing. In the first seconds
 * under load, C2 would otherwise use most of a small machine and halve the throughput of a new cluster on two cores. Has
 * an effect only on Linux. Stateless.
 */
final class CompilerPriority {
    /** Linux truncates thread names to 15 characters. */
    private static final String COMPILER = "C2 CompilerThre";

    private CompilerPriority() {}

    /** Lowers the priority of the existing compiler threads. Threads that they start inherit it. */
    static void lower() {
        Path threads = Path.of("/proc/self/task");
        if (!Files.isDirectory(threads)) {
            return;
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
            for (Path thread : all) {
                if (Files.readString(thread.resolve("comm")).startsWith(COMPILER)) {
                    ThreadPriority.lower(Integer.parseInt(thread.getFileName().toString()));
                }
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(CompilerPriority.class).debug("cannot lower the priority of the JIT compiler", e);
        }
    }
}
