package dev.balsa.chaos.simulation;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * The states of the protocols that only faults or races produce. The class loader adds a counter to the method that
 * handles each, so the product has no code for them.
 */
@SuppressWarnings("ImmutableEnumChecker") // One simulation runs at a time.
public enum RareState {
    VOTE_STORED("VoteStorage.setTermAndVotedFor", "SafeFile.reserveSpace"),
    LEADER_ELECTED("NodeImpl.becomeLeader"),
    ENTRIES_COMMITTED("JRaftStateMachine.onApply"),
    LOG_TRUNCATED("SegmentLogStorage.truncateSuffix"),
    TRUNCATION_INTENT_STORED("SegmentLog.cutSuffix"),
    TRUNCATION_COMPLETED_AT_START("LogRecovery.repair", "LogMeta.cut"),
    LOG_COMPACTED("SegmentLogStorage.truncatePrefix"),
    TORN_WRITE_REPAIRED("SegmentLogStorage$Findings.tornTail"),
    JOURNAL_WRITTEN("Journal.write"),
    JOURNAL_SYNCING_A_LOG("SegmentLog.sync", ".timedForce"),
    JOURNAL_CHECKPOINTED("Journal.checkpoint", ".truncatePrefix"),
    JOURNAL_REPLAYED("Journal.restore", "SegmentLog.append"),
    SNAPSHOT_SAVED("JRaftStateMachine$Saving.saved"),
    SNAPSHOT_DOWNLOADING("SnapshotDownload.append"),
    CONFIGURATION_PROPOSED("NodeImpl$ConfigurationCtx.nextStage"),
    MEMBERSHIP_FORCED("JRaftReplica.open", ".resetPeers"),
    READ_INDEX_ROUND_STARTED("ReadIndexRounds.start"),
    LEASE_GRANTED("Leases.answer"),
    ELECTION_BEGUN_EARLY("EarlyElections$Campaign.tryPreVote", ".check"),

    SNAPSHOT_LOADED("SlotGroup.restored"),
    WRITE_OF_DEPOSED_LEADER_UNDECIDED("InFlightProposals.inspect", ".readIndex"),
    WRITE_OF_DEPOSED_LEADER_GIVEN_UP("InFlightProposals.giveUp"),
    READ_INDEX_ROUND_HOPELESS("ReadIndexRounds$Round.hopeless"),
    READ_CONFIRMED_BY_WITNESS("ReadPath.leaderIndex", ".countWitnessed"),
    READ_UNDER_REPLICA_LEASE("ReadPath.followerIndex", ".onLeased"),
    LEASE_HOLDER_ON_PROBATION("CommitBarrier$Follower.beginProbation"),
    LEASE_EXPIRED_DURING_COMMIT("CommitBarrier.expire"),

    READS_ANSWERED_TOGETHER("EntryRunner.readTogether", ".answerTogether"),
    WRITES_ANSWERED_TOGETHER("EntryRunner$LeaderSink.endRun", ".answerTogether"),
    READ_OF_RUN_EXECUTED_AGAIN("EntryRunner.tryAppendReply", ".truncate"),
    RUN_ORDERED_WITH_WRITES("Admission.accept", ".addRead"),
    RUN_FORWARDED("NodeLink.trySubmit", ".beginRequests"),
    FORWARDED_RUN_SPLIT("RequestQueue.split"),
    COMMAND_OF_RUN_REFUSED("PendingRun$Command.notExecuted"),
    COMMAND_OF_RUN_UNDECIDED("PendingRun$Command.outcomeUnknown"),

    SESSION_RECOVERING("SessionRecovery$Recovery.ask"),
    SESSION_RECOVERED_A_REPLY("SessionRecovery$Recovery.complete", "ReplyChannel.reply"),
    SESSION_RESENT_A_WRITE("SessionRecovery$Recovery.complete", ".notExecuted"),
    SESSION_LOST_AN_OUTCOME("SessionRecovery$Recovery.complete", ".outcomeUnknown"),
    LINKS_CLOSED_AFTER_PING_TIMEOUT("LoopLinks.overdue", ".closeAll"),
    SUBSCRIBERS_LOST_A_NODE("NodeStream.unreachable", ".gap"),
    LONG_REPLY_TOOK_OVER_A_LINK("NodeLink.sendOthersElsewhere"),

    TRANSACTION_PREPARED("CrossGroupTransaction.onPrepared"),
    TRANSACTION_COMMITTING("CrossGroupTransaction.commit"),
    TRANSACTION_COMMITTED("CrossGroupTransaction.onCommitted"),
    TRANSACTION_OUTCOME_QUERIED("CrossGroupTransaction.askOutcome"),
    TRANSACTION_RESTARTED_AS_LARGE("CrossGroupTransaction.restartAsLarge"),
    TRANSACTION_DISCOVERED_KEYS("CrossGroupTransaction.onMissingKeys"),
    ORPHANED_PARTICIPANT_RESOLVED("TransactionRecovery.resolve"),
    ORPHANED_COMMIT_COMPLETED("TransactionRecovery.releaseParticipants"),
    COMMAND_WAITED_FOR_A_LOCK("SlotLockQueue.hold"),
    LOCK_WAIT_TIMED_OUT("SlotLockQueue.resume", ".notExecuted"),

    MIGRATION_BEGUN("MigrationAttempt.begin"),
    MIGRATION_CATCHING_UP("MigrationAttempt.catchUp"),
    MIGRATION_FENCING("MigrationAttempt.fence"),
    MIGRATION_FENCE_ANSWERED("MigrationAttempt.fence", ".between"),
    MIGRATION_FENCED("MigrationAttempt.transferOwnership"),
    MIGRATION_ENDING("SlotMigration.end"),
    MIGRATION_OUTCOME_QUERIED("SlotMigration.end", "SlotMigration.outcome"),
    MIGRATION_SENT_A_VALUE_IN_PIECES("MigrationAttempt.copyLarge", "FrozenValue.send"),
    MIGRATION_FORWARDED_A_COMMAND("OneKeyCommand.words"),
    COMMAND_RESTARTED_BY_MIGRATION("EverySlot.again"),
    GROUP_REMOVED("LocalReplicas.end", "Replica.end"),
    REPLICA_MOVED_AWAY("LocalReplicas.leave", "Replica.end"),
    REMOVED_NODE_LEAVING("MembershipReconciler.leave"),
    MEMBER_REMOVED("DesiredMembers.step", "Logger.info"),
    LONELY_NODE_ASKED_FOR_THE_MAP("MembershipReconciler.askAround"),
    NODE_WITHOUT_DATA_REJOINED("PeerProbe.join"),

    SEARCH_CONTINUED_IN_A_SLICE("LongSearches.step"),
    SCRIPT_AWAITED_A_VERDICT("ScriptVerdicts.await"),
    BACKUP_CUT_MET_A_PARTIAL_COMMIT("WriteHold.hold", ".pauseCommits");

    /** The steps at which faults interrupt Raft. */
    public static final List<RareState> RAFT_STEPS = List.of(
            VOTE_STORED,
            LEADER_ELECTED,
            ENTRIES_COMMITTED,
            LOG_TRUNCATED,
            LOG_COMPACTED,
            JOURNAL_WRITTEN,
            JOURNAL_SYNCING_A_LOG,
            JOURNAL_CHECKPOINTED,
            SNAPSHOT_SAVED,
            SNAPSHOT_DOWNLOADING,
            CONFIGURATION_PROPOSED,
            READ_INDEX_ROUND_STARTED,
            LEASE_GRANTED);
    /** The steps at which faults interrupt a command. */
    public static final List<RareState> REQUEST_STEPS = List.of(
            LEADER_ELECTED,
            ENTRIES_COMMITTED,
            READ_INDEX_ROUND_STARTED,
            READ_CONFIRMED_BY_WITNESS,
            LEASE_GRANTED,
            SESSION_RECOVERING,
            WRITE_OF_DEPOSED_LEADER_UNDECIDED);
    /** The steps at which faults interrupt a cross-group transaction. */
    public static final List<RareState> COMMIT_STEPS =
            List.of(TRANSACTION_PREPARED, TRANSACTION_COMMITTING, TRANSACTION_COMMITTED, COMMAND_WAITED_FOR_A_LOCK);

    /** The steps at which commands are in flight. */
    public static final List<RareState> BUSY_STEPS =
            List.of(ENTRIES_COMMITTED, ENTRIES_COMMITTED, TRANSACTION_COMMITTING, COMMAND_WAITED_FOR_A_LOCK);
    /** The steps at which faults interrupt a slot migration. */
    public static final List<RareState> MIGRATION_STEPS = List.of(
            MIGRATION_BEGUN,
            MIGRATION_CATCHING_UP,
            MIGRATION_FENCING,
            MIGRATION_FENCE_ANSWERED,
            MIGRATION_FENCED,
            MIGRATION_ENDING);

    private static final RareState[] ALL = values();
    private static final Map<String, List<RareState>> BY_METHOD =
            Arrays.stream(values()).collect(Collectors.groupingBy(state -> state.method));

    private final String method;
    private final String callee;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private long count;

    /** The state is reached when the method, given as {@code Class.method}, is entered. */
    RareState(String method) {
        this(method, "");
    }

    /** The state is reached when the method, or a lambda in it, calls another. */
    RareState(String method, String callee) {
        this.method = method;
        this.callee = callee;
    }

    /** Called by the rewritten classes. */
    public static void reached(int ordinal) {
        ALL[ordinal].count++;
        ALL[ordinal].listeners.forEach(Runnable::run);
    }

    /** Calls a listener on each thread that reaches the state. Returns the action that removes it. */
    public Runnable listen(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    long count() {
        return count;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static List<RareState> in(String owner, String method) {
        boolean isLambda = method.startsWith("lambda$");
        String name = isLambda ? method.substring("lambda$".length(), method.lastIndexOf('$')) : method;
        return BY_METHOD.getOrDefault(owner.substring(owner.lastIndexOf('/') + 1) + "." + name, List.of()).stream()
                .filter(state -> !isLambda || !state.callee.isEmpty())
                .toList();
    }

    /** @param call such as {@code java/lang/System.nanoTime}; empty for the start of the method */
    boolean isAt(String call) {
        return callee.isEmpty() ? call.isEmpty() : call.endsWith(callee);
    }
}
