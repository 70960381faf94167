package dev.balsa.node.replica;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.TimeUnit;

/**
 * Makes an event loop process socket I/O and queued tasks from within a task, as Netty does between tasks. Netty does
 * not make these steps public, so they are called through method handles. Stateless.
 */
final class LoopTurn {
    private static final long TASKS_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final MethodHandle READ = step("runIo", MethodType.methodType(int.class));
    private static final MethodHandle TASKS = step("runAllTasks", MethodType.methodType(boolean.class, long.class));

    private LoopTurn() {}

    private static MethodHandle step(String name, MethodType type) {
        try {
            Class<?> owner =
                    type.parameterCount() == 0 ? SingleThreadIoEventLoop.class : SingleThreadEventExecutor.class;
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup()).findVirtual(owner, name, type);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported Netty version: event loop method not found", e);
        }
    }

    /** Runs one non-blocking iteration. Must be called from a task of the loop, not from a socket read. */
    static void take(EventLoop loop) {
        if (!(loop instanceof SingleThreadIoEventLoop own) || !loop.inEventLoop()) {
            return;
        }
        // With a pending task, the selector does not block.
        loop.execute(LoopTurn::nothing);
        try {
            var _ = (int) READ.invoke(own);
            var _ = (boolean) TASKS.invoke((SingleThreadEventExecutor) own, TASKS_NANOS);
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable checked) {
            throw new IllegalStateException("a nested event loop iteration failed", checked);
        }
    }

    private static void nothing() {}
}
