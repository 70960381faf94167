package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.LogManager;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftStartException;
import dev.balsa.raft.jraft.patch.AbandonedTransfers;
import dev.balsa.raft.jraft.patch.CacheLimit;
import dev.balsa.raft.jraft.patch.ElectionTimeout;
import dev.balsa.raft.jraft.patch.NodeRings;
import dev.balsa.raft.jraft.rpc.RaftNodeOptions;
import dev.balsa.raft.log.PrivateDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes the JRaft node of a group.
 *
 * <pre>
 *   new ──bootstrapped, admitted──► open ◄──► reopening (after a file error)
 *    └────────────────────────► closed ◄──┘
 * </pre>
 *
 * <p>JRaft stops a node permanently when a file cannot be written. The usual cause is a full disk, which is temporary,
 * so the node is closed and reopened in place as soon as there is free space; the state machine is kept. The failed
 * write was never acknowledged. While the directory cannot be written at all, the replica waits. If the directory is
 * writable but the replica repeatedly fails or cannot be opened, the replica fails and its process exits.
 *
 * <p>Thread-safe by its monitor; {@link #node} and {@link #identity} may be read from any thread.
 */
final class JRaftReplica {
    private static final Logger LOG = LoggerFactory.getLogger(JRaftReplica.class);
    private static final int BOOTSTRAP_TICKS = 3;
    private static final int REOPEN_TICKS_MIN = 5;
    private static final int REOPEN_TICKS_MAX = 300;
    private static final int REOPENS_MAX = 3;
    private static final int UNWRITABLE_TICKS = 20;
    private static final int OUTSIDE_TICKS = 20;
    private static final int TRANSFER_CHECK_TICKS = 10;
    private static final int FAILED_START_MILLIS_MAX = 1_000;
    private static final int CALM_TICKS = 3_000;

    private final HostResources host;
    private final Group group;
    private final RaftConfig config;
    private final JRaftStateMachine adapter;
    private final OldCopyCheck oldCopyCheck;
    private final AtomicBoolean busy = new AtomicBoolean();

    private volatile @Nullable Node node;
    private volatile @Nullable NodeRings rings;
    private volatile @Nullable AbandonedTransfers abandoned;
    private volatile @Nullable CacheLimit cacheLimit;
    private volatile @Nullable Storages storages;
    private volatile @Nullable AdmittedCandidate candidate;
    private volatile @Nullable ReplicaIdentity identity;
    private volatile @Nullable GroupBootstrap bootstrapping;
    private volatile @Nullable Node brokenNode;
    private volatile @Nullable String lastError;
    private volatile boolean opening;
    private volatile boolean forced;
    private boolean threads;
    private boolean closed;
    private int reopens;
    private boolean unwritable;
    private volatile long ticks;
    private volatile long nextTicks;
    private volatile long ledTicks;
    private final AtomicInteger outsideRequests = new AtomicInteger();
    private long openedTicks;

    /** The availability of the group. */
    interface Group extends GroupView {
        JRaftLocalReads localReads();

        void pause(String reason);

        void resume();

        void fail(Throwable cause);

        boolean hasFailed();

        boolean isDiskFull();

        void onClosed();
    }

    JRaftReplica(
            HostResources host, Group group, RaftConfig config, JRaftStateMachine adapter, OldCopyCheck oldCopyCheck) {
        this.host = host;
        this.group = group;
        this.config = config;
        this.adapter = adapter;
        this.oldCopyCheck = oldCopyCheck;
    }

    @Nullable
    Node node() {
        return node;
    }

    @Nullable
    ReplicaIdentity identity() {
        return identity;
    }

    /** The bootstrap conflict, old copy, snapshot transfer or suspended election that keeps the replica from serving, or null. */
    @Nullable
    String obstacle() {
        GroupBootstrap asking = bootstrapping;
        if (asking != null) {
            return asking.disagreement();
        }
        if (oldCopyCheck.isOutdated()) {
            return oldCopyCheck.problem();
        }
        GroupStatus.Download download = download();
        if (download != null) {
            return download.describe();
        }
        AdmittedCandidate admitted = candidate;
        return admitted == null ? null : admitted.problem();
    }

    GroupStatus.@Nullable Download download() {
        Storages open = storages;
        return open == null ? null : open.transfer();
    }

    long firstLogIndex() {
        Storages open = storages;
        return open == null || node == null ? 0 : open.firstLogIndex();
    }

    private long lastLogIndex() {
        Storages open = storages;
        return open == null ? 0 : open.lastLogIndex();
    }

    /** See {@link Storages#startLogAfresh}. */
    long startLogAfresh() throws IOException {
        Storages open = storages;
        if (open == null || node == null) {
            throw new IOException("the replica is not open");
        }
        return open.startLogAfresh();
    }

    long logBytes() {
        Storages open = storages;
        return open == null || node == null ? 0 : open.logBytes();
    }

    /** The term that this replica persisted last; 0 while it is not open. */
    long writtenTerm() {
        Storages open = storages;
        return open == null || node == null ? 0 : open.term();
    }

    /** See {@link Storages#steadyMembers}. */
    @Nullable
    List<PeerId> steadyMembers() {
        Storages open = storages;
        return open == null ? null : open.steadyMembers();
    }

    long lastConfigurationIndex() {
        Storages open = storages;
        return open == null ? 0 : open.lastConfigurationIndex();
    }

    synchronized void start() {
        GroupThreads.open(config.group());
        threads = true;
        try {
            PrivateDirectory.create(config.directory());
            ReplicaIdentity known = ReplicaIdentity.readOrDraw(config);
            identity = known;
            if (known.member()) {
                forced = ForcedMembership.isRequested(config.directory());
                if (forced && known.admission().getTerm() != 0) {
                    // The recovery may move the log back before the admission.
                    known = known.admitted(new LogId());
                    known.write(config.directory());
                    identity = known;
                }
                if (forced) {
                    // The peers begin again without data, and what they knew no longer counts.
                    Contacts.delete(config.directory());
                }
                oldCopyCheck.load(known);
                open(known);
            } else if (config.initialPeers().equals(List.of(config.self()))
                    && host.mayBootstrap().getAsBoolean()) {
                become(known.bootstrapped(Map.of(config.self(), known.id())));
            } else {
                if (!config.initialPeers().contains(config.self())) {
                    LOG.info(
                            "group {}: {} is not among the initial members {}, waiting to be added",
                            config.group(),
                            config.self(),
                            config.initialPeers());
                }
                bootstrapping = new GroupBootstrap(host.port(), host.book(), config, known);
            }
        } catch (IOException e) {
            releaseThreads();
            throw cannotStart(e.getMessage(), e);
        } catch (RaftStartException e) {
            releaseThreads();
            throw e;
        }
    }

    /** Writes the vote file before the identity, because a member without a vote file is treated as corrupt. */
    private void become(ReplicaIdentity member) throws IOException {
        VoteStorage.create(Storages.votesDirectory(config));
        member.write(config.directory());
        identity = member;
        bootstrapping = null;
        oldCopyCheck.load(member);
        open(member);
    }

    private void open(ReplicaIdentity member) {
        var initial = new Configuration();
        member.initialMembers().keySet().forEach(peer -> initial.addPeer(new PeerId(Endpoints.parse(peer), 0)));
        var admitted = new AdmittedCandidate(this::hasAdmissionEntry);
        var files =
                new Storages(config, admitted, host.journal(), host.port().rpc().delays(), this::unreadable);
        RaftNodeOptions options = host.port().nodeOptions(group.localReads(), group::campaignsLate);
        JRaftOptions.fill(options, config, initial, adapter, files);
        options.setAppendEntriesExecutors(host.senders());
        var opened = new NodeImpl(config.group(), group.selfPeer());
        Throwable thrown = null;
        boolean ready = false;
        try {
            storages = files;
            candidate = admitted;
            // Published first: JRaft may elect this replica, and run callbacks that need the node, before init returns.
            node = opened;
            opening = true;
            ready = AlignedTimers.starting(options.timing(), () -> opened.init(options));
            if (ready) {
                options.adaptTo(opened);
                rings = NodeRings.guard(opened, group.machine(), host.logThread(), cause -> lost(opened, cause));
                abandoned = new AbandonedTransfers(opened);
                cacheLimit = new CacheLimit(rings.logManager(), config.log().inMemoryMaxBytes());
            }
        } catch (RuntimeException e) {
            thrown = e;
        } finally {
            opening = false;
        }
        if (!ready) {
            node = null;
            // JRaft does not always clean up after a failed start.
            end(opened, FAILED_START_MILLIS_MAX);
            files.closeAfterFailedStart();
            throw cannotStart(reason(files, thrown), thrown);
        }
        openedTicks = ticks;
        // After a crash during the recovery, the log may have the new membership already. A sole member leads at once.
        if (forced && !opened.isLeader()) {
            LOG.warn("group {}: this replica becomes the only member, to recover from a lost quorum", config.group());
            Status status = opened.resetPeers(new Configuration(List.of(group.selfPeer())));
            if (!status.isOk()) {
                throw cannotStart("the membership cannot be forced: " + status, null);
            }
        }
    }

    /** The index alone does not tell, because an old copy may end with entries that were never committed. */
    private boolean hasAdmissionEntry() {
        ReplicaIdentity known = identity;
        LogManager log = logManager();
        return known != null
                && lastLogIndex() >= known.admission().getIndex()
                && (log == null || log.getLastLogId(false).compareTo(known.admission()) >= 0);
    }

    /** Called when this replica has committed its configuration as leader, before it serves. */
    void leads() {
        if (forced) {
            try {
                ForcedMembership.clear(config.directory());
                forced = false;
            } catch (IOException e) {
                group.fail(e);
            }
        }
    }

    /**
     * Called when a log entry cannot be read. JRaft would continue without it, so a follower would lag forever or a
     * lock would never be released. The other members have the entry.
     */
    private void unreadable(Exception cause) {
        if (!opening) {
            group.fail(cause);
        }
    }

    /** Called when a JRaft thread has thrown an exception and lost the work that it held. */
    private void lost(Node of, Throwable cause) {
        if (of.equals(node)) {
            group.fail(cause);
        }
    }

    /** Returns null while the replica is not open. */
    @Nullable
    LogManager logManager() {
        NodeRings open = rings;
        return open == null || node == null || opening ? null : open.logManager();
    }

    /** See {@link NodeRings#write}. */
    void write(Runnable append) {
        NodeRings open = rings;
        if (open == null) {
            append.run();
        } else {
            open.write(append);
        }
    }

    /** See {@link NodeRings#stuck}. */
    @Nullable
    String stuck(int checksMax) {
        NodeRings open = rings;
        return open == null || node == null ? null : open.stuck(checksMax);
    }

    private String reason(Storages files, @Nullable Throwable thrown) {
        String log = files.logProblem();
        if (log != null) {
            return log;
        }
        String snapshot = adapter.refusal();
        if (snapshot != null) {
            return snapshot;
        }
        return thrown == null
                ? "the log, votes and snapshot in " + config.directory() + " are inconsistent, see the preceding log"
                        + " lines"
                : thrown.toString();
    }

    private RaftStartException cannotStart(@Nullable String reason, @Nullable Throwable cause) {
        String advice = adapter.wasUnable()
                ? "Its files are intact: do not modify or delete them"
                : ReplicaCheck.rejoinAdvice(config.directory());
        String text = ReplicaCheck.refusal(config.group(), config.self(), reason, advice);
        return cause == null ? new RaftStartException(text) : new RaftStartException(text, cause);
    }

    /** Called before a leader adds this replica. Returns the reason why it cannot be added, or null if it is ready. */
    synchronized @Nullable String admit(LogId committed) {
        ReplicaIdentity known = identity;
        if (closed || known == null) {
            return config.self() + " is closed";
        }
        if (known.member() && !oldCopyCheck.isOutdated()) {
            return null;
        }
        try {
            ReplicaIdentity member = known.admitted(committed);
            if (known.member()) {
                member.write(config.directory());
                identity = member;
            } else {
                become(member);
            }
            oldCopyCheck.onAdmitted(member);
            LOG.info(
                    "group {}: {} was admitted {}",
                    config.group(),
                    config.self(),
                    known.member() ? "again" : "as a new member");
            return null;
        } catch (IOException | RaftStartException e) {
            LOG.error("group {}: {} cannot join", config.group(), config.self(), e);
            return config.self() + " cannot join: " + e.getMessage();
        }
    }

    /**
     * Called when JRaft enters its error state, in which it neither votes nor appends. Runs on the apply thread, so a
     * worker does the recovery.
     */
    void broken(RaftException error) {
        if (opening) {
            // The thread that is opening the node gets the exception.
            return;
        }
        Node open = node;
        boolean files = error.getType() == ErrorType.ERROR_TYPE_LOG
                || error.getType() == ErrorType.ERROR_TYPE_META
                || error.getType() == ErrorType.ERROR_TYPE_SNAPSHOT;
        if (!files || open == null) {
            group.fail(error);
            return;
        }
        LOG.error(
                "group {}: storage error in {}, reopening the replica: {}",
                config.group(),
                config.directory(),
                error.getStatus());
        group.pause("the files in " + config.directory() + " cannot be written: "
                + error.getStatus().getErrorMsg());
        lastError = error.getStatus().getErrorMsg();
        brokenNode = open;
        node = null;
    }

    void tick(long now) {
        ticks = now;
        NodeRings open = rings;
        if (open != null && node != null) {
            open.answerReads();
        }
        CacheLimit cache = cacheLimit;
        if (cache != null) {
            cache.adjust(this::awaitsLeader);
        }
        AbandonedTransfers transfers = abandoned;
        if (now % TRANSFER_CHECK_TICKS == 0 && transfers != null) {
            transfers.restartOn(host.workers());
        }
        Node running = node;
        AdmittedCandidate admitted = candidate;
        if (running != null && admitted != null && !opening) {
            admitted.tick(running);
        }
        if (running == null || group.leadership().leader() != null) {
            ledTicks = now;
            outsideRequests.set(0);
        } else {
            ElectionTimeout.repair(running);
        }
        boolean idle = bootstrapping == null && brokenNode == null && !isOutside();
        if (idle || ticks < nextTicks || !busy.compareAndSet(false, true)) {
            return;
        }
        host.workers().execute(() -> {
            try {
                if (bootstrapping != null) {
                    bootstrap();
                } else if (brokenNode != null) {
                    reopen();
                } else {
                    waitOutside();
                }
            } finally {
                busy.set(false);
            }
        });
    }

    private boolean awaitsLeader() {
        Node open = node;
        return open != null && !open.isLeader() && NodeIndexes.applied(open) >= NodeIndexes.committed(open);
    }

    private void bootstrap() {
        GroupBootstrap asking = host.mayBootstrap().getAsBoolean() ? bootstrapping : null;
        Map<String, String> initialMembers = asking == null ? null : asking.round();
        if (asking != null && initialMembers == null && asking.isAlmostDone()) {
            initialMembers = asking.round();
        }
        synchronized (this) {
            nextTicks = ticks + BOOTSTRAP_TICKS;
            ReplicaIdentity known = identity;
            if (initialMembers == null || closed || known == null || known.member()) {
                return;
            }
            try {
                become(known.bootstrapped(initialMembers));
                LOG.info("group {}: bootstrapped with the initial members {}", config.group(), initialMembers.keySet());
            } catch (IOException | RaftStartException e) {
                group.fail(e);
            }
        }
    }

    /**
     * Returns whether this replica may have been admitted by a leader that was deposed before adding it, in which case
     * it receives no messages. Its own configuration is no evidence, because that may come from a snapshot taken before
     * it was removed.
     */
    private boolean isOutside() {
        ReplicaIdentity known = identity;
        return known != null && known.member() && known.initialMembers().isEmpty() && ticks - ledTicks >= OUTSIDE_TICKS;
    }

    /** Asks the current leader to add this replica if it is not a member. */
    private void waitOutside() {
        nextTicks = ticks + OUTSIDE_TICKS;
        ReplicaIdentity known = identity;
        if (known != null) {
            // The first request is routine for a replica that has just been admitted.
            if (outsideRequests.incrementAndGet() == 2) {
                LOG.warn(
                        "group {}: {} has no contact with a leader, asking to be added in case it is no longer a"
                                + " member",
                        config.group(),
                        config.self());
            }
            new GroupBootstrap(host.port(), host.book(), config, known).waitsOutside();
        }
    }

    private void reopen() {
        Node old = brokenNode;
        if (old == null || group.isDiskFull()) {
            return;
        }
        if (storages != null) {
            storages = null;
            candidate = null;
            if (!end(old, config.limits().snapshotCloseMaxMillis())) {
                brokenNode = null;
                group.fail(new IllegalStateException(
                        "cannot reopen the replica after a storage error: JRaft did not shut down"));
                return;
            }
        }
        synchronized (this) {
            ReplicaIdentity known = identity;
            if (closed || known == null) {
                return;
            }
            try {
                // If the directory is not writable (read-only, for example), skip JRaft and count no attempt.
                known.write(config.directory());
            } catch (IOException e) {
                nextTicks = ticks + UNWRITABLE_TICKS;
                if (!unwritable) {
                    LOG.error(
                            "group {}: {} is not writable, will retry reopening the replica",
                            config.group(),
                            config.directory(),
                            e);
                }
                unwritable = true;
                return;
            }
            unwritable = false;
            if (ticks - openedTicks > CALM_TICKS) {
                reopens = 0;
            }
            reopens++;
            nextTicks = ticks + Math.min(REOPEN_TICKS_MAX, (long) REOPEN_TICKS_MIN << reopens);
            if (reopens > REOPENS_MAX) {
                brokenNode = null;
                group.fail(new IllegalStateException(
                        "the replica in " + config.directory() + " keeps failing after it is reopened: " + lastError));
                return;
            }
            try {
                brokenNode = null;
                open(known);
                group.resume();
                LOG.warn("group {}: reopened the replica", config.group());
            } catch (RaftStartException e) {
                lastError = e.getMessage();
                brokenNode = old;
                LOG.error("group {}: cannot reopen the replica, will retry", config.group(), e);
            }
        }
    }

    void close() {
        Node open;
        synchronized (this) {
            closed = true;
            bootstrapping = null;
            open = node == null && storages != null ? brokenNode : node;
            node = null;
            brokenNode = null;
        }
        if (open != null) {
            end(
                    open,
                    group.hasFailed()
                            ? FAILED_START_MILLIS_MAX
                            : config.limits().snapshotCloseMaxMillis());
        }
        oldCopyCheck.close();
        releaseThreads();
        group.onClosed();
    }

    private synchronized void releaseThreads() {
        if (threads) {
            threads = false;
            GroupThreads.close(config.group());
        }
    }

    /**
     * Shuts a node down and waits until its threads and files are closed. The wait is bounded, because a snapshot may
     * be in progress, or a lock that JRaft needs may never be released.
     */
    private boolean end(Node opened, int millisMax) {
        NodeRings open = rings;
        if (open != null) {
            open.close();
        }
        var down = new CompletableFuture<Void>();
        Thread.ofPlatform().daemon().name("raft-" + group.name() + "-end").start(() -> {
            try {
                opened.shutdown(status -> down.complete(null));
            } catch (RuntimeException e) {
                down.completeExceptionally(e);
            }
        });
        try {
            down.get(millisMax, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            LOG.error("group {}: timeout after {} ms waiting for JRaft to shut down", group.name(), millisMax);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            LOG.error("group {}: JRaft did not shut down cleanly", group.name(), e.getCause());
        }
        return false;
    }
}
