package dev.balsa.raft.jraft.patch;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/** Every private field of JRaft 1.4.1 and Disruptor 3.3.7 that Balsa accesses, grouped by the reason. */
enum PrivateField {
    // The components of a node, and their queues.
    LOG_MANAGER("jraft.core.NodeImpl", "logManager"),
    FSM_CALLER("jraft.core.NodeImpl", "fsmCaller"),
    READ_SERVICE("jraft.core.NodeImpl", "readOnlyService"),
    PROPOSAL_QUEUE("jraft.core.NodeImpl", "applyDisruptor"),
    LOG_QUEUE("jraft.storage.impl.LogManagerImpl", "disruptor"),
    COMMIT_QUEUE("jraft.core.FSMCallerImpl", "disruptor"),
    READ_QUEUE("jraft.core.ReadOnlyServiceImpl", "readIndexDisruptor"),

    // RingGuard: JRaft only logs an exception in a queue's handler, and loses the event.
    CONSUMERS("disruptor.dsl.Disruptor", "consumerRepository"),
    EVENT_PROCESSOR("disruptor.dsl.EventProcessorInfo", "eventprocessor"),
    EVENT_HANDLER("disruptor.BatchEventProcessor", "eventHandler"),

    // RingSignal: the publishing thread handles an event itself, instead of waking the queue's thread.
    SEQUENCER("disruptor.RingBufferFields", "sequencer"),
    WAIT_STRATEGY("disruptor.AbstractSequencer", "waitStrategy"),

    // CommittedHere: the thread that learns of a commit passes the entries to the state machine.
    COMMIT_TYPE("jraft.core.FSMCallerImpl$ApplyTask", "type"),
    COMMIT_INDEX("jraft.core.FSMCallerImpl$ApplyTask", "committedIndex"),

    // LogWriter and LogThread: the proposer writes the log of a sole member, and one fsync covers all groups.
    LOG_STORAGE("jraft.storage.impl.LogManagerImpl", "logStorage"),
    LOG_CLOSURE("jraft.storage.impl.LogManagerImpl$StableClosureEvent", "done"),

    // DirectAppend, which also calls the private NodeImpl.executeApplyingTasks: the proposer appends the entry.
    PROPOSAL_ENTRY("jraft.core.NodeImpl$LogEntryAndClosure", "entry"),
    PROPOSAL_CLOSURE("jraft.core.NodeImpl$LogEntryAndClosure", "done"),
    PROPOSAL_TERM("jraft.core.NodeImpl$LogEntryAndClosure", "expectedTerm"),

    // NodeRings: the host's clock replaces a polling thread for each group.
    READ_TIMER("jraft.core.ReadOnlyServiceImpl", "scheduledExecutorService"),

    // AbandonedTransfers, which also calls the private Replicator.sendProbeRequest: JRaft does not retry a transfer.
    REPLICATORS("jraft.core.NodeImpl", "replicatorGroup"),
    REPLICATOR_STATE("jraft.core.Replicator", "state"),
    REPLICATOR_READER("jraft.core.Replicator", "reader"),
    REPLICATOR_STATISTICS("jraft.core.Replicator", "statInfo"),
    REPLICATOR_ACTIVITY("jraft.core.Replicator$Stat", "runningState"),

    // QuorumCommit: JRaft's public commit index lags behind the one that the followers get.
    BALLOT_BOX("jraft.core.NodeImpl", "ballotBox"),

    // CacheLimit: a follower whose cache is full of uncommitted entries refuses those of the next leader.
    LOG_CACHE_LIMIT("jraft.storage.impl.LogManagerImpl", "maxLogsInMemoryBytes"),

    // ElectionTimeout, which also calls the private NodeImpl.handleElectionTimeout: a sole member that steps down while
    // it adds a second one never campaigns again, and no follower campaigns before its timer has expired.
    LAST_LEADER_CONTACT("jraft.core.NodeImpl", "lastLeaderTimestamp"),

    // RpcThreads: RPC closures run on virtual threads.
    RPC_EXECUTOR("jraft.rpc.RpcUtils", "RPC_CLOSURE_EXECUTOR");

    private final String owner;
    private final String member;

    PrivateField(String owner, String member) {
        this.owner = (owner.startsWith("jraft.") ? "com.alipay.sofa." : "com.lmax.") + owner;
        this.member = member;
    }

    Field field() throws ReflectiveOperationException {
        Field field = Class.forName(owner).getDeclaredField(member);
        field.setAccessible(true);
        return field;
    }

    Object of(@Nullable Object instance) throws ReflectiveOperationException {
        return field().get(instance);
    }

    /** Returns a handle of type {@code (Object) -> type}. */
    MethodHandle getter(Class<?> type) {
        try {
            return MethodHandles.lookup().unreflectGetter(field()).asType(MethodType.methodType(type, Object.class));
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    /** Returns a handle of type {@code (Object, the field's type) -> void}. */
    MethodHandle setter() {
        try {
            MethodHandle setter = MethodHandles.lookup().unreflectSetter(field());
            return setter.asType(setter.type().changeParameterType(0, Object.class));
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    static IllegalStateException unsupported(ReflectiveOperationException cause) {
        return new IllegalStateException("unsupported version of JRaft or Disruptor", cause);
    }
}
