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
 * Requests come before the JVM's optimising compiler (C2). In the first seconds under load it would take most of a
 * small machine, while the code that it replaces waits: a new cluster on two cores then serves half as much. It runs
 * when a processor is idle, and has a tenth of one when none is. Linux alone; elsewhere nothing happens. Stateless.
 */
final class CompilerPriority {
    /** Linux shows fifteen characters of a thread's name. */
    private static final String COMPILER = "C2 CompilerThre";
    private static final int NICE = 10;
    private static final int PRIO_PROCESS = 0;

    private CompilerPriority() {}

    /** For the threads that are there; they start others, which are as they are. */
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
            LoggerFactory.getLogger(CompilerPriority.class).debug("the compiler's priority stays", e);
        }
    }

    private static void setPriority(int thread) {
        Linker linker = Linker.nativeLinker();
        Optional<MemorySegment> function = linker.defaultLookup().find("setpriority");
        if (function.isEmpty()) {
            return;
        }
        MethodHandle setpriority = linker.downcallHandle(function.get(), FunctionDescriptor.of(
                ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        try {
            // Where it is forbidden everything is as without it.
            int _ = (int) setpriority.invokeExact(PRIO_PROCESS, thread, NICE);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
