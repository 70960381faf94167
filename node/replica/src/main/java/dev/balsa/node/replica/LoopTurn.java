package dev.balsa.node.replica;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.TimeUnit;

/**
 * Has an event loop read its sockets and run its tasks in the middle of a task, as Netty does between two. Netty keeps
 * these steps for its own loops, so they are called by name. Stateless.
 */
final class LoopTurn {
    private static final long TASKS_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final MethodHandle READ = step("runIo", MethodType.methodType(int.class));
    private static final MethodHandle TASKS =
            step("runAllTasks", MethodType.methodType(boolean.class, long.class));

    private LoopTurn() {}

    private static MethodHandle step(String name, MethodType type) {
        try {
            Class<?> owner = type.parameterCount() == 0 ? SingleThreadIoEventLoop.class
                    : SingleThreadEventExecutor.class;
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup()).findVirtual(owner, name, type);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Netty has other event loops", e);
        }
    }

    /** One turn, which waits for nothing. Called in a task of the loop; not while it reads a socket. */
    static void take(EventLoop loop) {
        if (!(loop instanceof SingleThreadIoEventLoop own) || !loop.inEventLoop()) {
            return;
        }
        // With a task at hand it does not wait for sockets.
        loop.execute(LoopTurn::nothing);
        try {
            var _ = (int) READ.invoke(own);
            var _ = (boolean) TASKS.invoke((SingleThreadEventExecutor) own, TASKS_NANOS);
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable checked) {
            throw new IllegalStateException("a turn of the event loop failed", checked);
        }
    }

    private static void nothing() {}
}
