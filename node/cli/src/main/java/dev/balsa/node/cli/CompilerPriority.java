package dev.balsa.node.cli;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of the JVM's optimizing compiler (C2) below that of request processing. In the first seconds
 * under load, C2 would otherwise use most of a small machine and halve the throughput of a new cluster on two cores. At
 * the lower priority it uses idle processors, and gets a tenth of one when none is idle. Has an effect only on Linux.
 * Stateless.
 */
final class CompilerPriority {
    /** Linux truncates thread names to 15 characters. */
    private static final String COMPILER = "C2 CompilerThre";

    private static final int NICE = 10;
    private static final int PRIO_PROCESS = 0;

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
                    setPriority(Integer.parseInt(thread.getFileName().toString()));
                }
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(CompilerPriority.class).debug("cannot lower the priority of the JIT compiler", e);
        }
    }

    private static void setPriority(int thread) {
        Linker linker = Linker.nativeLinker();
        Optional<MemorySegment> function = linker.defaultLookup().find("setpriority");
        if (function.isEmpty()) {
            return;
        }
        MethodHandle setpriority = linker.downcallHandle(
                function.get(),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        try {
            // Ignore a failure: the priority is only an optimization.
            int _ = (int) setpriority.invokeExact(PRIO_PROCESS, thread, NICE);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
