package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.storage.snapshot.ThroughputSnapshotThrottle;
import dev.balsa.raft.RaftConfig;
import java.util.concurrent.TimeUnit;

/** Every setting of JRaft that matters, with its reason. Stateless. */
final class JRaftOptions {
    /**
     * More heartbeats would cost idle CPU and gain nothing, because whatever delays one delays them all. With
     * {@link AlignedTimers} and an election timeout of 350 ms, the interval is 80 ms, so a follower waits 270 ms after
     * a missed heartbeat.
     */
    private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 4;

    private static final int CONNECT_TIMEOUT_MILLIS = 200;
    private static final int RPC_TIMEOUT_MILLIS = 1_000;
    private static final int RING_MIN = 1_024;

    private JRaftOptions() {}

    /**
     * Sets the system properties that JRaft reads when its classes load, so call it before using any of them.
     * Properties that are already set are left unchanged.
     */
    static void setProperties() {
        // All groups share the timers, because a wheel timer per group would wake up a thousand times a second. An
        // election may block on a connection to a dead member, so elections get a few threads that no other timer
        // depends on.
        property("jraft.timer.global_election_timer_workers", "4");
        property("jraft.timer.global_vote_timer_workers", "1");
        property("jraft.timer.global_step_down_timer_workers", "1");
        property("jraft.timer.global_snapshot_timer_workers", "1");
        // Two timers can wait for a replicator that reads old entries, and the others must still send heartbeats.
        property("jraft.timer.global_scheduler_workers", "4");
        property("jraft.closure.threadpool.size.min", "0");
        property("jraft.internal.closure.threadpool.size.min", "0");
        property("jraft.rpc.closure.threadpool.size.min", "0");
        property("com.google.protobuf.use_unsafe_pre22_gencode", "true");
    }

    private static void property(String name, String value) {
        if (System.getProperty(name) == null) {
            System.setProperty(name, value);
        }
    }

    /** Fills the empty {@code options} of a host's port. */
    static void fill(
            NodeOptions options, RaftConfig config, Configuration initial, StateMachine machine, Storages storages) {
        options.setElectionTimeoutMs(config.elections().timeoutMillis());
        options.setInitialConf(initial);
        options.setFsm(machine);
        options.setServiceFactory(storages);
        options.setLogUri(Storages.logDirectory(config).toString());
        options.setRaftMetaUri(Storages.votesDirectory(config).toString());
        options.setSnapshotUri(Storages.snapshotDirectory(config).toString());
        // The state machine decides when to take a snapshot, because it knows the cost of its log.
        options.setSnapshotIntervalSecs(0);
        // The follower aborts a transfer that makes no progress (RemoteFile), and a dead connection fails this request.
        options.setRpcInstallSnapshotTimeout((int) TimeUnit.DAYS.toMillis(7));
        // The throttle keeps a recovering replica from starving the others.
        options.setSnapshotThrottle(
                new ThroughputSnapshotThrottle(Math.max(config.limits().snapshotBytesPerSecondMax(), 1 << 20), 10));
        // Membership changes come through RaftGroup only, one replica at a time.
        options.setDisableCli(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        options.setSharedTimerPool(true);
        options.setRpcConnectTimeoutMs(CONNECT_TIMEOUT_MILLIS);
        options.setRpcDefaultTimeout(RPC_TIMEOUT_MILLIS);
        // JRaft starts a third of these threads per group, even when idle.
        options.setRpcProcessorThreadPoolSize(6);
        options.setRaftOptions(raft(config));
    }

    private static RaftOptions raft(RaftConfig config) {
        var options = new RaftOptions();
        options.setMaxElectionDelayMs(config.elections().spreadMillis());
        options.setElectionHeartbeatFactor(HEARTBEATS_PER_ELECTION_TIMEOUT);
        options.setSync(true);
        options.setSyncMeta(true);
        // JRaft computes a bytewise CRC64 of each entry, once on the leader and twice on each follower, which is a
        // fifth of the cost of a replicated write. Segment records and RPC frames have their own CRC32C, so only the
        // RocksDB log needs JRaft's checksum.
        options.setEnableLogEntryChecksum(!config.log().store().equals("segments"));
        // Lease reads are unsafe if a machine is suspended, clocks drift, or a follower restarts quickly.
        options.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
        options.setReplicatorPipeline(true);
        // A window of 32 AppendEntries requests of up to 512 KiB each (16 MiB) saturates any disk or network. JRaft's
        // default of 256 would queue 128 MiB ahead of the next heartbeat. That exceeds the transport's queue limit, and
        // a rejected request makes JRaft resend all unacknowledged entries.
        options.setMaxReplicatorInflightMsgs(32);
        options.setMaxLogsInMemoryBytes(config.log().inMemoryMaxBytes());
        options.setOpenStatistics(false);
        // Larger than the in-flight limits, so that those limits are always reached before a ring is full.
        options.setDisruptorBufferSize(
                ring(config.limits().entriesInFlightMax() + config.limits().readsInFlightMax()));
        return options;
    }

    private static int ring(int inFlightMax) {
        return Math.max(RING_MIN, Integer.highestOneBit(inFlightMax) << 1);
    }
}
