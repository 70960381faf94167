package dev.balsa.proxy.transport;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Lowers the priority of a thread below that of the event loops. The thread then uses idle processors, and gets a tenth
 * of one when none is idle. Threads that it starts inherit its priority. Has an effect only on Linux, where the JVM
 * ignores {@link Thread#setPriority}. Stateless.
 */
public final class ThreadPriority {
    private static final int NICE = 10;
    private static final int PRIO_PROCESS = 0;
    private static final int CURRENT_THREAD = 0;

    private ThreadPriority() {}

    public static void lowerCurrent() {
        lower(CURRENT_THREAD);
    }

    /** @param thread the kernel's ID of the thread */
    public static void lower(int thread) {
        // On other systems, the priority belongs to the whole process.
        if (!Files.isDirectory(Path.of("/proc/self/task"))) {
            return;
        }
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
