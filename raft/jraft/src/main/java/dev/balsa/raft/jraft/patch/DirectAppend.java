package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Appends an entry to the leader's log on the proposing thread. {@link NodeImpl#apply} delegates this to one of the
 * node's threads, and waking a thread costs more than the append. Stateless.
 */
public final class DirectAppend {
    private static final String TASK = "com.alipay.sofa.jraft.core.NodeImpl$LogEntryAndClosure";
    private static final MethodHandle ENTRY = PrivateField.PROPOSAL_ENTRY.setter();
    private static final MethodHandle DONE = PrivateField.PROPOSAL_CLOSURE.setter();
    private static final MethodHandle TERM = PrivateField.PROPOSAL_TERM.setter();
    private static final MethodHandle NEW_TASK;
    private static final MethodHandle APPEND;

    static {
        try {
            Constructor<?> task = Class.forName(TASK).getDeclaredConstructor();
            task.setAccessible(true);
            MethodHandle make = MethodHandles.lookup().unreflectConstructor(task);
            NEW_TASK = make.asType(make.type().changeReturnType(Object.class));
            Method append = NodeImpl.class.getDeclaredMethod("executeApplyingTasks", List.class);
            append.setAccessible(true);
            APPEND = MethodHandles.lookup().unreflect(append);
        } catch (ReflectiveOperationException e) {
            throw PrivateField.unsupported(e);
        }
    }

    private DirectAppend() {}

    /**
     * Like {@link NodeImpl#apply}; {@code done} is run if the entry is not appended or not committed.
     *
     * @param term the expected term; the entry is refused in any other
     */
    public static void append(NodeImpl node, ByteBuffer data, Closure done, long term) {
        var entry = new LogEntry();
        entry.setData(data);
        try {
            Object task = (Object) NEW_TASK.invokeExact();
            ENTRY.invokeExact(task, entry);
            DONE.invokeExact(task, done);
            TERM.invokeExact(task, term);
            List<Object> tasks = new ArrayList<>(1);
            tasks.add(task);
            APPEND.invokeExact(node, tasks);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
