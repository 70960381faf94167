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
    static final ClassDesc SOCKET = model("network.SimulatedSocket");
    static final ClassDesc RAFT_HOST = model("raft.RaftHostModel");

    private static final Map<String, ClassDesc> CALLS = new HashMap<>();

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
            "dev/balsa/proxy/transport/IoTransport.keepAlive");

    static {
        calls("runtime.Waits", "java/lang/System", "nanoTime", "currentTimeMillis");
        calls("runtime.Waits", "java/time/Instant", "now");
        calls("runtime.Waits", "java/lang/Thread", "sleep");
        calls("runtime.Waits", "java/util/concurrent/TimeUnit", "sleep");
        calls("runtime.Waits", "java/util/concurrent/CountDownLatch", "await");
        calls("runtime.Waits", "java/util/concurrent/locks/LockSupport", "parkNanos");
        calls(
                "runtime.Waits",
                "java/util/concurrent/CompletableFuture",
                "get",
                "orTimeout",
                "completeOnTimeout",
                "delayedExecutor");
        calls("runtime.Waits", "io/netty/util/concurrent/Future", "awaitUninterruptibly", "syncUninterruptibly");
        calls("runtime.Waits", "io/netty/channel/ChannelFuture", "awaitUninterruptibly");

        calls("runtime.Monitors", "java/lang/Object", "wait", "notifyAll");
        calls("runtime.Threads", "java/lang/Thread$Builder$OfPlatform", "start", "factory");
        calls("runtime.Threads", "java/lang/Thread$Builder$OfVirtual", "start", "factory");
        calls("runtime.Threads", "java/lang/Thread", "threadId");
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
        calls("runtime.Resources", "java/lang/foreign/Arena", "ofShared");
        calls("runtime.Resources", "java/lang/management/ManagementFactory", "getGarbageCollectorMXBeans");
        calls("runtime.Resources", "java/lang/management/RuntimeMXBean", "getUptime");
        calls("runtime.Resources", "java/lang/management/ThreadMXBean", "getThreadCpuTime");
        calls("runtime.Resources", "java/nio/channels/FileChannel", "force");
        calls("runtime.Resources", "java/nio/file/Files", "getFileStore", "list");
        calls("runtime.Resources", "java/nio/file/FileStore", "getUsableSpace");
        calls("runtime.Resources", "io/netty/util/internal/PlatformDependent", "maxDirectMemory");
        calls("runtime.Resources", "dev/balsa/node/metrics/ProcessStats", "now");
        calls("runtime.Resources", "dev/balsa/proxy/task/FreeHeap", "has");

        calls("network.SimulatedServerChannel", "dev/balsa/proxy/connection/RespServer", "newLoops");
        calls("network.SimulatedServerChannel", "dev/balsa/proxy/transport/IoTransport", "listening", "connected");
        calls("raft.RaftCluster", "dev/balsa/node/bootstrap/RecoveryFile", "hasData");
        calls("cluster.ReplicaWatch", "dev/balsa/node/replica/Replica", "open");
        calls("cluster.Knobs", "dev/balsa/node/reshard/MoveLimits", "at");
        calls("cluster.Knobs", "dev/balsa/node/replica/GroupLoad$Counters", "workNanos");
        calls("cluster.Knobs", "dev/balsa/node/lua/Budget", "pause");
        calls("cluster.Knobs", "dev/balsa/node/command/script/RunningScript", "used");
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

    /** @param method such as {@code java/lang/System.nanoTime} */
    static @Nullable ClassDesc substitute(String method) {
        return CALLS.get(method);
    }

    static boolean isUnordered(String method) {
        return UNORDERED.contains(method);
    }

    static boolean isOmitted(String method) {
        return OMITTED.contains(method);
    }

    /** Returns whether a class belongs to the models, which call the real JDK. */
    static boolean isModel(String className) {
        return Stream.of(".runtime.", ".network.", ".raft.", ".cluster.ReplicaWatch", ".cluster.Knobs")
                .anyMatch(part -> className.startsWith(Substitutions.class.getPackageName() + part));
    }
}
