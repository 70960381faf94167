package dev.balsa.chaos.simulation;

import java.lang.constant.ClassDesc;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The boundary between the product and the simulation. A call of a listed method goes to the static method of the same
 * name in the substitute, with the receiver as the first argument. Stateless.
 */
final class Substitutions {
    static final ClassDesc MONITORS = model("runtime.Monitors");
    static final ClassDesc THREADS = model("runtime.Threads");
    static final ClassDesc FIBER = model("runtime.Fiber");
    static final ClassDesc ENTROPY = model("runtime.Entropy");
    static final ClassDesc STATICS = model("runtime.ProcessStatics");

    private static final String JRAFT = "com/alipay/sofa/jraft/";
    private static final Map<String, ClassDesc> CALLS = new HashMap<>();

    /** The classes whose instances, and whose subclasses, get a subclass with the same constructors instead. */
    private static final Map<ClassDesc, ClassDesc> TYPES = Map.of(
            ClassDesc.of("java.net.Socket"), model("network.SimulatedSocket"),
            ClassDesc.of("java.io.RandomAccessFile"), model("disk.OpenFiles$RandomAccess"),
            ClassDesc.of("java.io.FileOutputStream"), model("disk.OpenFiles$Output"),
            ClassDesc.of("java.util.concurrent.ThreadPoolExecutor"), model("runtime.SimulatedPool"),
            ClassDesc.of("java.util.concurrent.ScheduledThreadPoolExecutor"), model("runtime.SimulatedScheduledPool"));

    /**
     * The methods that first pass their receiver and arguments to the static method of the same name in a model. Those
     * with {@link #FIBER} are the rounds of busy waits.
     */
    private static final Map<String, ClassDesc> PROBES = new HashMap<>();

    /** The static fields that hold the state of a process. */
    private static final Set<String> PER_PROCESS = Set.of(
            "dev/balsa/raft/jraft/GroupThreads.POOLS",
            "dev/balsa/raft/jraft/HostLeases.OF_PROCESS",
            "dev/balsa/raft/jraft/HostLeases.PROCESS_START_NANOS",
            JRAFT + "NodeManager.INSTANCE",
            JRAFT + "storage/FileService.INSTANCE",
            JRAFT + "util/ThreadPoolsFactory.GROUP_THREAD_POOLS",
            JRAFT + "util/ThreadPoolsFactory$GlobalThreadPoolHolder.INSTANCE",
            JRAFT + "util/ThreadPoolsFactory$InternalClosureExecutorHolder.INSTANCE",
            JRAFT + "util/Utils.CLOSURE_EXECUTOR",
            JRAFT + "util/timer/DefaultRaftTimerFactory.ELECTION_TIMER_REF",
            JRAFT + "util/timer/DefaultRaftTimerFactory.VOTE_TIMER_REF",
            JRAFT + "util/timer/DefaultRaftTimerFactory.STEP_DOWN_TIMER_REF",
            JRAFT + "util/timer/DefaultRaftTimerFactory.SNAPSHOT_TIMER_REF",
            JRAFT + "util/timer/DefaultRaftTimerFactory.SCHEDULER_REF");

    /** The methods whose result iterates in an order that each JVM chooses. */
    private static final Set<String> UNORDERED = Set.of(
            "java/util/Set.of",
            "java/util/Set.copyOf",
            "java/util/Map.of",
            "java/util/Map.ofEntries",
            "java/util/Map.copyOf",
            "java/util/stream/Collectors.toUnmodifiableSet",
            "java/util/stream/Collectors.toUnmodifiableMap");

    /** The methods that concern the real process or machine. They do nothing, and return null if anything. */
    private static final Set<String> OMITTED = Set.of(
            "dev/balsa/node/admin/HistoryRecorder.start",
            "dev/balsa/node/admin/LogLevels.set",
            "dev/balsa/node/cli/Logs.configure",
            "dev/balsa/node/cli/PreflightChecks.check",
            "dev/balsa/node/cli/StopSignals.exitCleanly",
            "dev/balsa/node/cli/parts/DirectoryLock.take",
            "dev/balsa/node/warmup/WarmUp.start",
            "dev/balsa/node/engine/memory/AddressSpace.expect",
            "dev/balsa/proxy/transport/IoTransport.keepAlive",
            JRAFT + "util/SignalHelper$SignalAccessor.addSignal",
            JRAFT + "util/MetricThreadPoolExecutor.beforeExecute",
            JRAFT + "util/MetricScheduledThreadPoolExecutor.beforeExecute");

    static {
        calls("runtime.Waits", "java/lang/System", "nanoTime", "currentTimeMillis");
        calls("runtime.Waits", "java/time/Instant", "now");
        calls("runtime.Waits", "java/lang/Thread", "sleep", "join");
        calls("runtime.Waits", "java/util/concurrent/TimeUnit", "sleep");
        calls("runtime.Waits", "java/util/concurrent/CountDownLatch", "await");
        calls("runtime.Waits", "java/util/concurrent/Semaphore", "tryAcquire");
        calls("runtime.Waits", "java/util/concurrent/locks/Condition", "awaitNanos");
        calls("runtime.Waits", "java/util/concurrent/locks/LockSupport", "parkNanos");
        calls(
                "runtime.Waits",
                "java/util/concurrent/CompletableFuture",
                "get",
                "whenComplete",
                "orTimeout",
                "completeOnTimeout",
                "delayedExecutor");
        calls("runtime.Waits", "io/netty/util/concurrent/Future", "awaitUninterruptibly", "syncUninterruptibly");
        calls("runtime.Waits", "io/netty/channel/ChannelFuture", "awaitUninterruptibly");

        calls("runtime.Monitors", "java/lang/Object", "wait", "notifyAll");
        calls("runtime.Threads", "java/lang/Thread$Builder$OfPlatform", "start", "unstarted", "factory");
        calls("runtime.Threads", "java/lang/Thread$Builder$OfVirtual", "start", "unstarted", "factory");
        calls("runtime.Threads", "java/lang/Thread", "threadId");
        calls("runtime.Threads", "java/util/concurrent/ThreadFactory", "newThread");
        calls(
                "runtime.Threads",
                "java/util/concurrent/Executors",
                "newSingleThreadExecutor",
                "newSingleThreadScheduledExecutor",
                "newVirtualThreadPerTaskExecutor");
        calls("runtime.Threads", "java/lang/Runtime", "addShutdownHook", "removeShutdownHook", "halt");
        calls("runtime.SimulatedLoop", "dev/balsa/node/replica/LoopTurn", "take");

        calls("runtime.Entropy", "java/util/concurrent/ThreadLocalRandom", "nextInt", "nextLong", "nextDouble");
        calls("runtime.Entropy", "java/security/SecureRandom", "nextInt", "nextLong", "nextBytes");
        calls("runtime.Entropy", "java/util/UUID", "randomUUID");

        calls(
                "runtime.Resources",
                "java/lang/Runtime",
                "maxMemory",
                "totalMemory",
                "freeMemory",
                "availableProcessors");
        calls("runtime.Resources", "java/lang/System", "getenv");
        calls("runtime.Resources", "java/lang/ProcessHandle", "pid");
        calls("runtime.Resources", "java/nio/ByteBuffer", "allocateDirect");
        calls("runtime.Resources", "java/lang/foreign/Arena", "ofShared");
        calls("runtime.Resources", "java/lang/management/ManagementFactory", "getGarbageCollectorMXBeans");
        calls("runtime.Resources", "java/lang/management/RuntimeMXBean", "getUptime", "getName");
        calls("runtime.Resources", "java/lang/management/ThreadMXBean", "getThreadCpuTime");
        calls("runtime.Resources", "io/netty/util/internal/PlatformDependent", "maxDirectMemory");
        calls("runtime.Resources", "dev/balsa/node/metrics/ProcessStats", "now");
        calls("runtime.Resources", "dev/balsa/proxy/task/FreeHeap", "has");

        calls("network.SimulatedServerChannel", "dev/balsa/proxy/connection/RespServer", "newLoops");
        calls("network.SimulatedServerChannel", "dev/balsa/proxy/transport/IoTransport", "listening", "connected");
        calls(
                "network.SimulatedServerChannel",
                "dev/balsa/raft/jraft/rpc/Transports",
                "newLoops",
                "serverChannel",
                "clientChannel",
                "areUsable");

        calls("disk.OpenFiles", "java/nio/channels/FileChannel", "open", "force");
        calls("disk.OpenFiles$Asynchronous", "java/nio/channels/AsynchronousFileChannel", "open", "force");
        calls("disk.OpenFiles", "java/io/FileDescriptor", "sync");
        calls("disk.OpenFiles", "java/nio/file/Files", "getFileStore", "list");
        calls("disk.OpenFiles", "java/nio/file/FileStore", "getUsableSpace");
        calls("disk.TierDisk", "dev/balsa/node/tier/RocksRecords", "open");

        calls("watch.RaftWatch", "dev/balsa/raft/jraft/rpc/RpcConfig", "defaults");
        calls("watch.RaftWatch", "dev/balsa/raft/jraft/JRaftHost", "start");
        calls("watch.RaftWatch", "dev/balsa/raft/RaftGroup", "readIndex", "close");
        calls("watch.RaftWatch", "dev/balsa/raft/LocalReads", "leaseTerm", "followedTerm");
        calls("watch.StorageWatch", JRAFT + "storage/RaftMetaStorage", "init", "setTermAndVotedFor", "setVotedFor");
        calls(
                "watch.StorageWatch",
                JRAFT + "storage/LogStorage",
                "init",
                "appendEntries",
                "truncatePrefix",
                "truncateSuffix",
                "reset");
        calls("watch.StorageWatch", "dev/balsa/raft/jraft/log/SegmentLogStorage", "addToJournal");
        calls("watch.StorageWatch", "dev/balsa/raft/log/SegmentLog", "sync");
        calls("watch.SessionWatch", "dev/balsa/node/state/SessionTable", "resume");
        calls("watch.CommitWatch", "dev/balsa/node/state/TransactionTable", "outcome", "commit");
        calls("watch.HandoverWatch", "dev/balsa/node/state/SlotStates", "fence", "own");
        calls("watch.ImportWatch", "dev/balsa/node/state/SlotStates", "tryAccept", "has");
        calls("watch.ReplicaWatch", "dev/balsa/node/replica/Replica", "open");

        calls("trial.Knobs", "dev/balsa/raft/log/SegmentLogConfig", "defaults", "withSegmentBytes");
        calls("trial.Knobs", "dev/balsa/raft/log/Journal", "open");
        calls("trial.Knobs", JRAFT + "option/RaftOptions", "setDisruptorBufferSize");
        calls("trial.Knobs", "dev/balsa/node/reshard/MoveLimits", "at");
        calls("trial.Knobs", "dev/balsa/node/replica/GroupLoad$Counters", "workNanos");
        calls("trial.Knobs", "dev/balsa/node/command/apply/Lookahead", "pays");
        calls("trial.Knobs", "dev/balsa/node/search/Indexes", "sliceBy");
        calls("trial.Knobs", "dev/balsa/node/lua/Budget", "pause");
        calls("trial.Knobs", "dev/balsa/node/command/script/RunningScript", "used");

        probes("watch.ReplicaWatch", "dev/balsa/node/replica/SlotGroup", "submit", "submitRun", "apply");
        probes(
                "watch.ReplicaWatch",
                "dev/balsa/node/replica/EntryRunner",
                "read",
                "executeRead",
                "answer",
                "answerTogether");
        probes("watch.ReplicaWatch", "dev/balsa/node/command/apply/EntryApplier", "execute");
        probes("watch.ReplicaWatch", "dev/balsa/node/replica/GroupContext", "refuseNotLeader");
        probes("watch.RaftWatch", "dev/balsa/raft/jraft/ReplicaIdentity", "bootstrapped");
        probes("watch.SessionWatch", "dev/balsa/proxy/upstream/OutboundSession", "begin");
        probes("watch.SessionWatch", "dev/balsa/node/state/SessionTable$Session", "ran");
        probes("watch.SessionWatch", "dev/balsa/proxy/recovery/SessionRecovery$Recovery", "end");
        probes("watch.ProxyWatch", "dev/balsa/proxy/Topology", "refresh");
        probes("watch.MembershipWatch", "dev/balsa/node/membership/MembershipReconciler", "step");
        probes("watch.WitnessWatch", "dev/balsa/proxy/upstream/OutboundWitness", "precede", "send", "reset");
        probes("runtime.Fiber", "com/lmax/disruptor/ProcessingSequenceBarrier", "waitFor");
        probes("runtime.Fiber", "com/lmax/disruptor/dsl/Disruptor", "hasBacklog");
        probes("runtime.Fiber", JRAFT + "util/ThreadHelper", "onSpinWait");
    }

    private Substitutions() {}

    private static ClassDesc model(String name) {
        return ClassDesc.of(Substitutions.class.getPackageName() + "." + name);
    }

    private static void calls(String substitute, String owner, String... methods) {
        for (String method : methods) {
            CALLS.put(owner + "." + method, model(substitute));
        }
    }

    private static void probes(String probe, String owner, String... methods) {
        for (String method : methods) {
            PROBES.put(owner + "." + method, model(probe));
        }
    }

    /** @param method such as {@code java/lang/System.nanoTime} */
    static @Nullable ClassDesc substitute(String method) {
        return CALLS.get(method);
    }

    /** Returns the model that replaces a class, or the class itself. */
    static ClassDesc type(ClassDesc real) {
        return TYPES.getOrDefault(real, real);
    }

    static @Nullable ClassDesc probe(String method) {
        return PROBES.get(method);
    }

    /** Returns whether an endless loop in a class fails the run. The loops over data are too hot for that check. */
    static boolean hasGuardedLoops(String owner) {
        return Stream.of(
                        "dev/balsa/raft/",
                        "dev/balsa/proxy/",
                        "dev/balsa/node/replica/",
                        "dev/balsa/node/reshard/",
                        "dev/balsa/node/state/")
                .anyMatch(owner::startsWith);
    }

    static boolean isPerProcess(String field) {
        return PER_PROCESS.contains(field);
    }

    static boolean isUnordered(String method) {
        return UNORDERED.contains(method);
    }

    static boolean isOmitted(String method) {
        return OMITTED.contains(method);
    }

    /** Returns whether a class belongs to the models, which call the real JDK. */
    static boolean isModel(String className) {
        return Stream.of(".runtime.", ".network.", ".disk.", ".watch.", ".trial.Knobs")
                .anyMatch(part -> className.startsWith(Substitutions.class.getPackageName() + part));
    }
}
