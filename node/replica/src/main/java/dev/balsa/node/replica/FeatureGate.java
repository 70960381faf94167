package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.raft.RaftGroup;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which {@link Feature}s a leader may write to the log. A member of an older release would stop at such an
 * entry or skip it, so a feature is allowed once all members have reported that they read it. A feature that the log
 * has used stays allowed, even while a member is down. A member whose upgrade is not finalized reports the older
 * format. The group's event loop owns the gate.
 */
final class FeatureGate {
    private static final long BELIEVED_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The feature that each command requires, by the command's name. */
    private static final Map<String, Feature> REQUIRED = Commands.TABLE.all().stream()
            .flatMap(command -> Stream.concat(Stream.of(command), command.subcommands().stream()))
            .filter(command -> command.requires() != null)
            .collect(Collectors.toMap(command -> command.spec().name(),
                    command -> Objects.requireNonNull(command.requires())));
    private static final long LEVEL_POLL_MILLIS = 200;

    private final EntryRunner runner;
    private final Executor executor;
    private final GroupEnvironment environment;
    private @Nullable HousekeepingTimer levelTimer;
    private int lowest;
    /** The lowest format among the members that have responded, even if others have not. */
    private int lowestReported;
    private boolean asking;
    /** True if the members have been queried since this replica became leader. */
    private boolean asked;
    private long askedNanos;

    /** @param executor runs tasks on the group's loop */
    FeatureGate(EntryRunner runner, Executor executor, GroupEnvironment environment) {
        this.runner = runner;
        this.executor = executor;
        this.environment = environment;
        askedNanos = environment.nanos() - BELIEVED_NANOS;
    }

    /** Returns the newest entry format that this replica advertises. Thread-safe. */
    int own() {
        return !environment.unfinalizedReason().isEmpty() ? Feature.FIRST_FORMAT
                : environment.allowsLevel3() ? Feature.NEWEST_FORMAT : Feature.LEVEL_3.format() - 1;
    }

    /** Returns whether this replica may write any kind of entry because no other member has to read it. */
    boolean isSoleMember(RaftGroup log) {
        return log.leadsAlone() && own() != Feature.FIRST_FORMAT;
    }

    /** Returns whether the next entry may have Redis 7.2 semantics. Queries the members if that is not known. */
    boolean isAs72(RaftGroup log) {
        boolean allowed = allows(Feature.REDIS_7_2_EFFECTS, log);
        if (!allowed) {
            ask(log);
        }
        return allowed;
    }

    /** Sets the flags that every member understands. */
    void mark(Batch batch, RaftGroup log) {
        if (isAs72(log)) {
            batch.as72();
        }
        if (allows(Feature.LEVEL_3, log)) {
            batch.level3();
        }
    }

    private boolean allows(Feature feature, RaftGroup log) {
        return isInUse(feature) || (isSoleMember(log) ? own() : lowest) >= feature.format();
    }

    /** Returns whether the replicated state shows that the log has used the feature. */
    private boolean isInUse(Feature feature) {
        ReplicaState state = runner.state();
        return switch (feature) {
            case REDIS_7_2_EFFECTS, LEVEL_3 -> state.features().contains(feature);
            case SESSIONS -> state.sessions().seen() || isInUse(Feature.TRANSACTIONS);
            case TRANSACTIONS -> state.transactions().seen() || isInUse(Feature.LEVEL_3);
            case SLOT_MIGRATION -> state.slots().version() != 0;
            case LONG_COMMANDS, CLUSTER_CHANGES, FOLLOW, LARGE_VALUE_MIGRATION -> false;
        };
    }

    /**
     * Called when this replica becomes leader. Polls the members until all are at cluster version 3, and then records
     * that in an entry, so that a later leader needs no response from a member that is down.
     */
    void start(@Nullable RaftGroup log, EventLoop loop, Runnable appendEntry) {
        if (log == null) {
            return;
        }
        if (isAs72(log) && !allows(Feature.LEVEL_3, log) && own() >= Feature.LEVEL_3.format()) {
            ask(log);
        }
        levelTimer = new HousekeepingTimer(loop, () -> {
            if (!allows(Feature.LEVEL_3, log)) {
                ask(log, own() >= Feature.LEVEL_3.format() ? 0 : Long.MAX_VALUE);
                return LEVEL_POLL_MILLIS;
            }
            if (!runner.state().features().contains(Feature.LEVEL_3) && !log.leadsAlone()) {
                appendEntry.run();
            }
            return HousekeepingTimer.NEVER;
        });
        levelTimer.changed();
    }

    private void ask(RaftGroup log) {
        ask(log, BELIEVED_NANOS);
    }

    private void ask(RaftGroup log, long believedNanos) {
        if (!asking && environment.nanos() - askedNanos >= believedNanos) {
            asking = true;
            var _ = log.memberFormats().whenComplete((formats, failure) -> executor.execute(() -> {
                asking = false;
                askedNanos = environment.nanos();
                asked = true;
                lowestReported = failure == null ? formats.lowest() : own();
                lowest = failure == null && formats.complete() ? formats.lowest() : 0;
            }));
        }
    }

    /** Returns the error for a command that must not enter the log yet, or an empty string. */
    String refusal(CommandSpec spec, Args args, @Nullable RaftGroup log) {
        String refusal = refusal(spec, log);
        return refusal.isEmpty() && log != null && !allows(Feature.LEVEL_3, log) ? refusalOfParts(spec, args, log)
                : refusal;
    }

    /** A transaction is refused as a whole, because a command that the log does not know yet would fail alone. */
    private String refusalOfParts(CommandSpec spec, Args args, RaftGroup log) {
        String refusal = "";
        if (CommitRequest.isOne(spec.name())) {
            try {
                refusal = refusalOfPart(CommitRequest.of(args, Integer.MAX_VALUE).command(), log);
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
        return command == null ? "" : command.requires() == Feature.LEVEL_3 ? refusal(command.spec(), log)
                : refusalOfParts(command.spec(), part, log);
    }

    private String refusal(CommandSpec spec, @Nullable RaftGroup log) {
        Feature feature = REQUIRED.get(spec.name());
        if (log == null || feature == null || allows(feature, log)) {
            return "";
        }
        boolean leads = log.leadership().isLeader();
        boolean first = own() == Feature.FIRST_FORMAT;
        return switch (feature) {
            case LEVEL_3 -> !leads ? "" : own() < feature.format()
                    ? "ERR '" + spec.name() + "' needs cluster version 3: run 'balsa cluster finalize-upgrade'"
                    : "TRYAGAIN " + cannot("run '" + spec.name() + "'");
            case CLUSTER_CHANGES -> first ? "ERR " + environment.unfinalizedReason() : "";
            // Without transactions, a frontend splits MSET. A member that is merely down must not cause that.
            case TRANSACTIONS -> !leads ? "" : unsupported(log, feature,
                    lowestReported < feature.format() ? ErrorCode.NO_TRANSACTIONS.line() : "TRYAGAIN");
            case SESSIONS -> leads ? unsupported(log, feature, "ERR") : "";
            default -> {
                ask(log);
                yield first ? "ERR " + environment.unfinalizedReason() : "TRYAGAIN " + cannot(feature.action());
            }
        };
    }

    /** A frontend caches {@code code} as "unsupported", so the reply is TRYAGAIN until the members have reported. */
    private String unsupported(RaftGroup log, Feature feature, String code) {
        boolean known = asked;
        ask(log);
        return known ? code + " " + cannot(feature.action())
                : "TRYAGAIN checking whether all members can " + feature.action();
    }

    private static String cannot(String what) {
        return "a member is unreachable, or runs a release or cluster version that cannot " + what;
    }

    /** Called when this replica steps down. */
    void stop() {
        if (levelTimer != null) {
            levelTimer.close();
        }
        lowest = 0;
        asked = false;
        askedNanos = environment.nanos() - BELIEVED_NANOS;
    }
}
