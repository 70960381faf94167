package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.NamedThreadFactory;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.RaftHost;
import dev.balsa.raft.RaftStartException;
import dev.balsa.raft.Slowness;
import dev.balsa.raft.StateMachine;
import dev.balsa.raft.jraft.patch.LogThread;
import dev.balsa.raft.jraft.patch.RpcThreads;
import dev.balsa.raft.jraft.rpc.RpcConfig;
import dev.balsa.raft.log.Journal;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups of one process on JRaft: one RPC server, bound to one address, and a few threads that all groups share
 * (the transport's loop and lanes, one clock, and workers for tasks that may block).
 *
 * <p>Thread-safe.
 */
public final class JRaftHost implements RaftHost {
    private static final Logger LOG = LoggerFactory.getLogger(JRaftHost.class);
    private static final int SENDER_THREADS = 1;
    private static final int SENDER_TASKS_MAX = 1 << 15;
    private static final int IDLE_SECONDS = 10;
    private static final int JOURNAL_BYTES_MAX = 16 << 20;

    static {
        JRaftOptions.setProperties();
        RpcThreads.useVirtualOnes();
    }

    /** The address at which the replicas of other processes reach this one. Immutable. */
    public record Listen(String host, int port) {}

    private final ThreadPoolExecutor workers;
    private final ThreadPoolExecutor contactWriter;
    private final FixedThreadsExecutorGroup senders;
    private final ScheduledThreadPoolExecutor clock;
    private final RpcPort port;
    private final List<JRaftGroup> groups = new CopyOnWriteArrayList<>();
    /** The directories of groups that are or were open; each holds a copy of the address book. */
    private final Set<Path> directories = ConcurrentHashMap.newKeySet();

    private final HostLeases leases = new HostLeases(this::group);
    private final StallWatch watch;
    private final AddressBook book = new AddressBook();
    private final AddressExchange addressExchange;
    private final String name;
    private long ticks;
    private volatile Map<String, String> ids = Map.of();
    private volatile @Nullable Journal journal;
    private volatile @Nullable LogThread logThread;
    private volatile boolean bootstrapHeld;
    private volatile boolean starting;
    private boolean closed;

    /**
     * Creates a host that uses plaintext and no secret, for a network that only replicas can reach.
     *
     * @throws RaftStartException if the address cannot be bound
     */
    public JRaftHost(Listen listen) {
        this(listen, RpcConfig.defaults("balsa"));
    }

    /** @throws RaftStartException if the address cannot be bound */
    public JRaftHost(Listen listen, RpcConfig config) {
        this(listen, config, null);
    }

    /**
     * @param readLoops the event loops on which most read barriers are requested, so that their rounds start and end
     *     there without a thread handoff. The caller closes them. Null for none
     * @throws RaftStartException if the address cannot be bound
     */
    public JRaftHost(Listen listen, RpcConfig config, @Nullable EventLoopGroup readLoops) {
        name = "raft-" + listen.port();
        workers = pool(name + "-workers-", 2);
        contactWriter = pool(name + "-contacts-", 1);
        senders = DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
                SENDER_THREADS, name + "-send", SENDER_TASKS_MAX, true);
        clock = new ScheduledThreadPoolExecutor(1, new NamedThreadFactory(name + "-clock-", true));
        clock.setRemoveOnCancelPolicy(true);
        addressExchange = new AddressExchange(this::port, workers, book, this::onMembersMoved);
        var elections = new EarlyElections(groups, clock, workers);
        port = RpcPort.open(
                new Endpoint(listen.host(), listen.port()),
                config,
                readLoops,
                new HostGate(this::group),
                new BootstrapProcessor(this::group),
                new ContactProcessor(this::group),
                new AdmissionProcessor(this::group),
                new VoteProcessor(this::group, elections),
                new ReadIndexProcessor(this::group),
                new FullDiskProcessor(this::group),
                new AppliedProcessor(this::group),
                new FormatProcessor(this::group),
                addressExchange);
        port.addresses(book);
        port.termSource(this::isTerm);
        port.leases(leases);
        port.rpc().onEnded(elections::onEnded);
        watch = new StallWatch(name + "-watch", groups, port.rpc().delays());
        var _ = clock.scheduleWithFixedDelay(
                this::tick, ApplyWatchdog.TICK_MILLIS, ApplyWatchdog.TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static ThreadPoolExecutor pool(String name, int threads) {
        var pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new NamedThreadFactory(name, true));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Makes the groups under {@code directory} share one log thread and sync their logs together (group commit). Must
     * be called before those groups start.
     *
     * @throws RaftStartException if their journal cannot be read
     */
    public void shareLog(Path directory) {
        try {
            Journal opened = Journal.open(directory, JOURNAL_BYTES_MAX);
            journal = opened;
            logThread = new LogThread(name + "-log", opened, workers);
        } catch (IOException e) {
            throw new RaftStartException("cannot read the log journal in " + directory + ": " + e.getMessage(), e);
        }
    }

    /** Sets whether new replicas refrain from bootstrapping a group. An existing group can still add them. */
    public void holdBootstrap(boolean held) {
        bootstrapHeld = held;
    }

    /** Sets whether the process cannot serve clients yet. Its replicas then decline transfers and campaign late. */
    public void starting(boolean value) {
        starting = value;
    }

    /** Sets the leases that reads use from now on. */
    public void leasePolicy(LeasePolicy policy) {
        leases.policy(policy);
    }

    /** Sets the configured member ids by Raft address, which identify a member that moves. Call before groups start. */
    public void memberIds(Map<String, String> idsByAddress) {
        ids = Map.copyOf(idsByAddress);
    }

    /**
     * Verifies that no other process has this name, because two processes acting as one member would lose writes. Call
     * it before groups start if members are identified by host names.
     *
     * @param name {@code host:port} of this process
     * @throws RaftStartException if another process responds under the same name
     */
    public void requireOwnName(String name) {
        boolean answered = addressExchange.ask(name);
        port.leave(Endpoints.parse(name));
        if (answered && !port.hasMetItself()) {
            throw new RaftStartException("another running node is also named " + name + ": change the node-name of one"
                    + " of them, or stop the other node if this one replaces it");
        }
    }

    @Override
    public synchronized RaftGroup start(RaftConfig config, StateMachine machine) {
        if (closed) {
            throw new RaftStartException("the host of group " + config.group() + " is closed");
        }
        String name = ReplicaIdentity.nameOf(config);
        book.recall(config.directory(), name);
        directories.add(config.directory());
        addressExchange.joins(name, config.self(), ids.getOrDefault(config.self(), ""));
        NodeManager.getInstance().addAddress(Endpoints.parse(name));
        var group = new JRaftGroup(
                resources(), config.withSelf(name), new MemberNames(book, config, ids), machine, groups::remove);
        group.start();
        groups.add(group);
        return group;
    }

    /** Returns the lasting delays of this process. Takes no lock of a group, and does not wait for the disk. */
    public Slowness slowness() {
        return port.rpc().slowness();
    }

    /** Returns a line for each background task of a replica that keeps failing. Does not block. */
    public List<String> failingTasks() {
        return groups.stream()
                .filter(group -> group.oldCopyCheck().keepsFailing())
                .map(group -> "group " + group.name() + " cannot write its file 'contacts'")
                .toList();
    }

    RpcPort port() {
        return port;
    }

    /** Returns the shared resources for a group that is starting. */
    HostResources resources() {
        return new HostResources(
                port,
                book,
                workers,
                contactWriter,
                senders,
                journal,
                logThread,
                leases,
                () -> !bootstrapHeld,
                () -> starting);
    }

    private void onMembersMoved(List<String> moved) {
        moved.forEach(name -> port.found(Endpoints.parse(name)));
        groups.forEach(JRaftGroup::membersMoved);
        if (!moved.isEmpty()) {
            directories.forEach(book::keep);
        }
    }

    @Nullable
    JRaftGroup group(String name) {
        for (JRaftGroup group : groups) {
            if (group.name().equals(name)) {
                return group;
            }
        }
        return null;
    }

    private boolean isTerm(String name, long term) {
        JRaftGroup group = group(name);
        return group != null && group.isTerm(term);
    }

    private void tick() {
        ticks++;
        try {
            addressExchange.tick(
                    ticks,
                    () -> groups.stream()
                            .flatMap(group -> group.knownAddresses().stream())
                            .collect(Collectors.toSet()));
        } catch (Throwable t) {
            report(t);
        }
        for (JRaftGroup group : groups) {
            watch.begins(group, ticks);
            try {
                group.tick();
            } catch (Throwable t) {
                report(t);
            } finally {
                watch.ends();
            }
        }
    }

    /** Reports a failure as an uncaught exception, but keeps the clock running. */
    private static void report(Throwable failure) {
        Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
    }

    @Override
    public void close() {
        List<JRaftGroup> open;
        synchronized (this) {
            closed = true;
            open = new ArrayList<>(groups);
        }
        open.forEach(JRaftGroup::close);
        // The groups share their address, and one that is still open may be admitted at any time.
        open.forEach(group -> NodeManager.getInstance().removeAddress(Endpoints.parse(group.self())));
        LogThread logs = logThread;
        if (logs != null) {
            logs.close();
        }
        port.close();
        watch.close();
        clock.shutdownNow();
        workers.shutdown();
        contactWriter.shutdown();
        try {
            senders.shutdownGracefully(1, TimeUnit.SECONDS);
        } catch (RuntimeException e) {
            LOG.warn("Raft sender threads did not stop in time", e);
        }
    }
}
