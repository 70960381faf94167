package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager;
import dev.balsa.raft.StateMachine;
import java.lang.invoke.MethodHandle;

/**
 * Decides whether the thread that learns of a commit may pass the entries to the state machine itself. That thread may
 * hold a replicator's lock, so it must neither block nor take the node's lock. It therefore handles only a few data
 * entries for which the state machine has capacity. JRaft's thread handles everything else: elections, snapshots,
 * membership changes and replay. Immutable.
 */
final class CommittedHere implements RingGuard.Allowed {
    private static final int ENTRIES_MAX = 64;
    private static final String COMMITTED = "COMMITTED";
    private static final MethodHandle TYPE = PrivateField.COMMIT_TYPE.getter(Object.class);
    private static final MethodHandle INDEX = PrivateField.COMMIT_INDEX.getter(long.class);

    private final FSMCaller caller;
    private final LogManager log;
    private final StateMachine machine;

    CommittedHere(FSMCaller caller, LogManager log, StateMachine machine) {
        this.caller = caller;
        this.log = log;
        this.machine = machine;
    }

    @Override
    public boolean test(Object event) {
        try {
            return (Object) TYPE.invokeExact(event) instanceof Enum<?> type
                    && type.name().equals(COMMITTED)
                    && fit(caller.getLastAppliedIndex() + 1, (long) INDEX.invokeExact(event));
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean fit(long first, long last) {
        if (last - first >= ENTRIES_MAX) {
            return false;
        }
        long bytes = 0;
        for (long index = first; index <= last; index++) {
            LogEntry entry = log.getEntry(index);
            if (entry == null || entry.getType() != EntryType.ENTRY_TYPE_DATA) {
                return false;
            }
            bytes += entry.getData().remaining();
        }
        return machine.hasCapacity(ENTRIES_MAX, bytes);
    }
}
