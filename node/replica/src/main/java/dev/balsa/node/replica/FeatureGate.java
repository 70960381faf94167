package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.raft.RaftGroup;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides at which {@link ClusterVersion} a leader writes to the log. A member of an older release would stop at a
 * newer entry, so a version is used once all members have reported that they allow it. A version that the log has
 * reached stays in use, even while a member is down. The group's event loop owns the gate.
 */
final class FeatureGate {
    private static final long BELIEVED_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The feature that each command requires, by the command's name. */
    private static final Map<String, Feature> REQUIRED = Commands.TABLE.all().stream()
            .flatMap(command -> Stream.concat(Stream.of(command), command.subcommands().stream()))
            .filter(command -> command.requires() != null)
            .collect(Collectors.toMap(
                    command -> command.spec().name(), command -> Objects.requireNonNull(command.requires())));

    private static final long POLL_MILLIS = 200;
    /** A query that takes longer is waiting for an unreachable member. */
    private static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final EntryRunner runner;
    private final Executor executor;
    private final GroupEnvironment environment;
    private final List<Runnable> waiting = new ArrayList<>();
    private @Nullable HousekeepingTimer pollTimer;
    /** The highest version that all members have reported to this leader. */
    private ClusterVersion reportedByAll = ClusterVersion.V1;
    /** The lowest version among the members that have responded, even if others have not. */
    private ClusterVersion lowestReported = ClusterVersion.V1;

    private boolean asking;
    /** True if the members have been queried since this replica became leader. */
    private boolean asked;
    /** The start of the current query. */
    private long askingSinceNanos;
    /** The end of the last query. */
    private long askedNanos;

    /** @param executor runs tasks on the group's loop */
    FeatureGate(EntryRunner runner, Executor executor, GroupEnvironment environment) {
        this.runner = runner;
        this.executor = executor;
        this.environment = environment;
        askedNanos = environment.nanos() - BELIEVED_NANOS;
    }

    /** Returns the number by which this replica advertises the highest version that it allows. Thread-safe. */
    int advertised() {
        return environment.version().advertised();
    }

    /** Returns whether the log may use the feature. */
    boolean allows(Feature feature, RaftGroup log) {
        return agreed(log).supports(feature);
    }

    /** Returns whether no command of a run, which has no subcommands, can get a {@link #refusal}. */
    boolean allowsRuns(@Nullable RaftGroup log) {
        return log != null && !agreed(log).isBelow(Commands.TABLE.since());
    }

    /** Returns whether a query of the members has ended under this leader. */
    boolean hasAsked() {
        return asked;
    }

    /** Runs the task on the loop after the next query of the members. */
    void whenAsked(RaftGroup log, Runnable task) {
        waiting.add(task);
        ask(log, 0);
    }

    /** Sets the version of the next entry. */
    void mark(Batch batch, RaftGroup log) {
        askIfBehind(log, BELIEVED_NANOS);
        batch.version(agreed(log));
    }

    private ClusterVersion agreed(RaftGroup log) {
        ClusterVersion logged = runner.state().version();
        return logged == ClusterVersion.NEWEST
                ? logged
                : logged.max(log.leadsAlone() ? environment.version() : reportedByAll);
    }

    /**
     * Called when this replica becomes leader. Polls the members until all allow the newest version. Each higher
     * version is recorded in an entry, so that a later leader needs no response from a member that is down.
     */
    void start(@Nullable RaftGroup log, EventLoop loop, Runnable appendEntry) {
        if (log == null) {
            return;
        }
        askIfBehind(log, 0);
        pollTimer = new HousekeepingTimer(loop, () -> {
            askIfBehind(log, 0);
            // Version 2 applies to single entries, so it needs no record.
            if (runner.state().version().max(ClusterVersion.V2).isBelow(agreed(log)) && !log.leadsAlone()) {
                appendEntry.run();
                return POLL_MILLIS;
            }
            return agreed(log) == ClusterVersion.NEWEST ? HousekeepingTimer.NEVER : POLL_MILLIS;
        });
        pollTimer.changed();
    }

    private void askIfBehind(RaftGroup log, long believedNanos) {
        if (agreed(log).isBelow(environment.version())) {
            ask(log, believedNanos);
        }
    }

    private void ask(RaftGroup log, long believedNanos) {
        if (!asking && environment.nanos() - askedNanos >= believedNanos) {
            asking = true;
            askingSinceNanos = environment.nanos();
            var _ = log.memberFormats()
                    .whenComplete((formats, failure) -> executor.execute(() -> {
                        asking = false;
                        askedNanos = environment.nanos();
                        asked = true;
                        lowestReported =
                                failure == null ? ClusterVersion.ofAdvertised(formats.lowest()) : environment.version();
                        if (failure == null && formats.complete()) {
                            reportedByAll = reportedByAll.max(lowestReported);
                        }
                        waiting.forEach(executor::execute);
                        waiting.clear();
                    }));
        }
    }

    /** Returns the error for a command that must not enter the log yet, or an empty string. */
    String refusal(CommandSpec spec, Args args, @Nullable RaftGroup log) {
        String refusal = refusal(spec, log);
        return refusal.isEmpty() && log != null && agreed(log).isBelow(Commands.TABLE.since())
                ? refusalOfParts(spec, args, log)
                : refusal;
    }

    /** A transaction is refused as a whole, because a command that the log does not know yet would fail alone. */
    private String refusalOfParts(CommandSpec spec, Args args, RaftGroup log) {
        String refusal = "";
        if (CommitRequest.isOne(spec.name())) {
            try {
                refusal =
                        refusalOfPart(CommitRequest.of(args, Integer.MAX_VALUE).command(), log);
            } catch (IllegalArgumentException malformed) {
                // The command itself reports this.
            }
        } else if (Transaction.isOne(spec)) {
            Transaction transaction = new Transaction();
            boolean valid = transaction.open(args, Integer.MAX_VALUE);
            for (Args part = new Args(); valid && refusal.isEmpty() && transaction.next(part); ) {
                refusal = refusalOfPart(part, log);
            }
        }
        return refusal;
    }

    private String refusalOfPart(Args part, RaftGroup log) {
        Command command = Commands.TABLE.find(part);
        return command == null
                ? ""
                : command.requires() != null ? refusal(command.spec(), log) : refusalOfParts(command.spec(), part, log);
    }

    private String refusal(CommandSpec spec, @Nullable RaftGroup log) {
        Feature feature = REQUIRED.get(spec.name());
        if (log == null || feature == null || allows(feature, log)) {
            return "";
        }
        boolean leads = log.leadership().isLeader();
        if (leads) {
            ask(log, BELIEVED_NANOS);
        }
        boolean finalized = environment.version().supports(feature);
        return switch (feature) {
            case CLUSTER_CHANGES -> finalized ? "" : environment.version().unfinalizedError();
            // Without transactions, a frontend splits MSET. A member that is merely down must not cause that.
            case TRANSACTIONS ->
                !leads
                        ? ""
                        : unsupported(
                                feature,
                                asked,
                                lowestReported.supports(feature) ? "TRYAGAIN" : ErrorCode.NO_TRANSACTIONS.line());
            // A frontend can copy the values instead, so its client need not wait for an unreachable member.
            case TRANSACTION_BRANCHES ->
                !leads ? "" : unsupported(feature, asked || isOverdue(), ErrorCode.NO_BRANCHES.line());
            case SESSIONS -> leads ? unsupported(feature, asked, "ERR") : "";
            case FOLLOW, SLOT_MIGRATION ->
                finalized
                        ? "TRYAGAIN " + cannot(feature.action())
                        : environment.version().unfinalizedError();
            default ->
                !leads
                        ? ""
                        : finalized
                                ? "TRYAGAIN " + cannot("run '" + spec.name() + "'")
                                : "ERR '" + spec.name() + "' needs cluster version "
                                        + feature.since().number() + ": run 'balsa cluster finalize-upgrade'";
        };
    }

    private boolean isOverdue() {
        return asking && environment.nanos() - askingSinceNanos > OVERDUE_NANOS;
    }

    /** A frontend caches {@code code} as "unsupported", so the reply is TRYAGAIN while the members could allow it. */
    private String unsupported(Feature feature, boolean decided, String code) {
        return decided || !environment.version().supports(feature)
                ? code + " " + cannot(feature.action())
                : "TRYAGAIN checking whether all members can " + feature.action();
    }

    private static String cannot(String what) {
        return "a member is unreachable, or runs a release or cluster version that cannot " + what;
    }

    /** Called when this replica steps down. */
    void stop() {
        if (pollTimer != null) {
            pollTimer.close();
        }
        reportedByAll = ClusterVersion.V1;
        asked = false;
        askedNanos = environment.nanos() - BELIEVED_NANOS;
    }
}
