package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.CliRequests.TransferLeaderRequest;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.RaftConfig;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the free disk space of a group's members. Entries are refused while there is still space for those already
 * accepted, because a failed append stops the JRaft node.
 *
 * <p>A member whose disk is full notifies the others periodically, and once more when it has space again. A member that
 * has stopped reporting is assumed to have space, so no messages are sent in normal operation.
 *
 * <p>A leader with a full disk transfers leadership to a member that has space. If no member can take over, or if the
 * members with space are not a quorum, the leader refuses entries.
 *
 * <p>Driven by the host's clock; {@link #onPeerStatus} and the query methods are thread-safe.
 */
final class DiskSpaceMonitor {
    /** Marks the message of a member that has free space again. Older releases read it as a last full-disk report. */
    static final String HAS_ROOM = "room";

    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceMonitor.class);
    private static final int CHECK_TICKS = 2;
    private static final int REPORT_TICKS = 10;
    private static final int REPORT_MILLIS_MAX = 300;
    /** Tolerates three lost messages. */
    private static final int FORGET_TICKS = 40;

    private static final int HAND_OVER_TICKS = 50;

    private final HostResources host;
    private final Group group;
    private final RaftConfig config;
    /** The other members with a full disk, and the tick of their last report. */
    private final Map<String, Long> others = new ConcurrentHashMap<>();

    private final AtomicBoolean reporting = new AtomicBoolean();
    private volatile @Nullable String full;
    private volatile @Nullable String majorityFull;
    private volatile long now;
    private @Nullable FileStore store;
    private boolean reportedFull;
    private long reportTicks;
    private long transferTicks;

    /** The means by which a leader with a full disk steps down. */
    interface Group extends GroupView {
        CompletableFuture<Boolean> transferLeadership(String peer);
    }

    DiskSpaceMonitor(HostResources host, Group group, RaftConfig config) {
        this.host = host;
        this.group = group;
        this.config = config;
    }

    /** The reason why this replica accepts no entries, or null if it has free space. */
    @Nullable
    String full() {
        return full;
    }

    /** The reason why this replica must refuse entries as leader, or null. */
    @Nullable
    String refusal() {
        String own = full;
        return own == null ? majorityFull : own;
    }

    /** Returns whether a quorum has space but this leader does not. Writes then wait for its successor. */
    boolean isTransferringLeadership() {
        return full != null && missingMajority() == null;
    }

    /** Called when a member reports whether its disk is full. */
    void onPeerStatus(String peer, boolean isFull) {
        if (!isFull) {
            others.remove(peer);
            LOG.info("group {}: the disk of {} has free space again", config.group(), peer);
        } else if (!peer.equals(config.self())
                && (config.initialPeers().contains(peer) || group.members().contains(peer))
                && others.put(peer, now) == null) {
            LOG.warn("group {}: the disk of {} is full", config.group(), peer);
        }
    }

    void tick(long ticks) {
        now = ticks;
        if (config.limits().diskFreeBytesMin() <= 0 || ticks % CHECK_TICKS != 0) {
            return;
        }
        check();
        others.values().removeIf(reportedTicks -> ticks - reportedTicks > FORGET_TICKS);
        boolean leads = group.leadership().isLeader();
        majorityFull = leads && !others.isEmpty() ? missingMajority() : null;
        if (full != null ? ticks >= reportTicks : reportedFull) {
            reportTicks = ticks + REPORT_TICKS;
            publish();
        }
        if (full != null && leads && majorityFull == null && ticks >= transferTicks) {
            transferTicks = ticks + HAND_OVER_TICKS;
            host.workers().execute(this::transferLeadership);
        }
    }

    private void check() {
        long min = config.limits().diskFreeBytesMin();
        try {
            FileStore disk = store;
            if (disk == null) {
                // Finding the file store reads the mount table; querying it is one system call.
                disk = Files.getFileStore(config.directory());
                store = disk;
            }
            long free = disk.getUsableSpace();
            if (free < min && full == null) {
                full = GroupStatus.DISK_FULL + (free >> 20) + " MiB free in " + config.directory() + ", " + (min >> 20)
                        + " MiB needed";
                LOG.error("group {} refuses writes: {}", config.group(), full);
                reportTicks = now;
                // Leave time for the other members' reports to arrive.
                transferTicks = now + 2 * CHECK_TICKS;
            } else if (free >= min + min / 4 && full != null) {
                full = null;
                LOG.warn("group {} accepts writes again: {} MiB free", config.group(), free >> 20);
            }
        } catch (IOException e) {
            LOG.warn("group {}: cannot determine the free space in {}", config.group(), config.directory(), e);
        }
    }

    private @Nullable String missingMajority() {
        List<String> without = new ArrayList<>();
        List<String> members = group.members();
        for (String member : members) {
            if (member.equals(config.self()) ? full != null : others.containsKey(member)) {
                without.add(member);
            }
        }
        boolean majority = members.size() - without.size() > members.size() / 2;
        return majority
                ? null
                : GroupStatus.DISK_FULL + "no free space at " + String.join(", ", without) + " of " + members.size()
                        + " members";
    }

    private void publish() {
        if (!reporting.compareAndSet(false, true)) {
            return;
        }
        boolean isFull = full != null;
        reportedFull = isFull;
        List<String> members = group.members();
        List<String> to = new ArrayList<>(members.isEmpty() ? config.initialPeers() : members);
        to.remove(config.self());
        host.workers().execute(() -> {
            try {
                to.forEach(peer -> publish(peer, isFull));
            } finally {
                reporting.set(false);
            }
        });
    }

    /** Sends the disk status. The message is JRaft's TransferLeaderRequest, which is otherwise unused. */
    private void publish(String peer, boolean isFull) {
        TransferLeaderRequest message = TransferLeaderRequest.newBuilder()
                .setGroupId(config.group())
                .setLeaderId(config.self())
                .setPeerId(isFull ? "" : HAS_ROOM)
                .build();
        try {
            host.port().ask(Endpoints.parse(peer), message, REPORT_MILLIS_MAX);
        } catch (RemotingException e) {
            LOG.debug("group {}: cannot send the disk status to {}: {}", config.group(), peer, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void transferLeadership() {
        GroupStatus.Follower successor = group.status().followers().stream()
                .filter(follower -> follower.alive()
                        && others.keySet().stream()
                                .noneMatch(full -> group.addressOf(full).equals(follower.peer())))
                .min(Comparator.comparingLong(GroupStatus.Follower::lag))
                .orElse(null);
        if (successor != null) {
            LOG.warn("group {}: disk full, transferring leadership to {}", config.group(), successor.peer());
            var _ = group.transferLeadership(successor.peer());
        }
    }
}
