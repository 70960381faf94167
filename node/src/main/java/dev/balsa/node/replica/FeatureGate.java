package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.log.EntryHeader;
import dev.balsa.raft.RaftGroup;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Which kinds of entries a leader may write. Members of an older version stop when they meet a new one, or pass over
 * it, so it is used once all have said that they can read it, and from then on for good: who does not answer has read
 * some before. A member whose level is held back says that it cannot. Owned by the group's loop.
 */
final class FeatureGate {
    private static final long BELIEVED_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The entries of the first version. */
    private static final int FIRST = 1;

    private static final List<String> LEVEL_3_COMMANDS =
            Commands.TABLE.all().stream().filter(Command::needsLevel3).map(command -> command.spec().name()).toList();
    private static final long LEVEL_POLL_MILLIS = 200;

    private final EntryRunner runner;
    private final Executor executor;
    private final GroupEnvironment environment;
    private boolean understood;
    private @Nullable HousekeepingTimer levelTimer;
    private int lowest;
    private boolean asking;
    /** Whether the members have been asked since this replica leads. */
    private boolean asked;
    private long askedNanos = System.nanoTime() - BELIEVED_NANOS;

    /** @param executor runs tasks on the group's loop */
    FeatureGate(EntryRunner runner, Executor executor, GroupEnvironment environment) {
        this.runner = runner;
        this.executor = executor;
        this.environment = environment;
    }

    /** Which entries this replica says that it can read. Any thread may ask. */
    int own() {
        return !environment.unfinalizedReason().isEmpty() ? FIRST
                : environment.allowsLevel3() ? EntryHeader.READS : EntryHeader.READS_LEVEL_3 - 1;
    }

    /** Whether it may write every kind of entry because nobody else has to read them. */
    boolean isSoleMember(RaftGroup log) {
        return log.leadsAlone() && own() != FIRST;
    }

    /** Whether the next entry may have the effects of Redis 7.2 throughout; asks the members if it is not known. */
    boolean isAs72(RaftGroup log) {
        if (understood || isSoleMember(log) || runner.keyspace().scripts().seenAs72()) {
            return true;
        }
        ask(log);
        return understood;
    }

    /** Sets the flags that every member understands. */
    void mark(Batch batch, RaftGroup log) {
        if (isAs72(log)) {
            batch.as72();
        }
        if (isLevel3(log)) {
            batch.level3();
        }
    }

    private boolean isLevel3(RaftGroup log) {
        return runner.keyspace().scripts().isLevel3()
                || (log.leadsAlone() ? own() : lowest) >= EntryHeader.READS_LEVEL_3;
    }

    /**
     * This replica leads. It polls the members until all are at level 3, and then records that in an entry, so that a
     * later leader needs no answer from a member that is down.
     */
    void start(@Nullable RaftGroup log, EventLoop loop, Runnable appendEntry) {
        if (log == null) {
            return;
        }
        if (isAs72(log) && !isLevel3(log) && own() >= EntryHeader.READS_LEVEL_3) {
            ask(log);
        }
        levelTimer = new HousekeepingTimer(loop, () -> {
            if (!isLevel3(log)) {
                ask(log, own() >= EntryHeader.READS_LEVEL_3 ? 0 : Long.MAX_VALUE);
                return LEVEL_POLL_MILLIS;
            }
            if (!runner.keyspace().scripts().isLevel3() && !log.leadsAlone()) {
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
        if (!asking && System.nanoTime() - askedNanos > believedNanos) {
            asking = true;
            var _ = log.memberFormats().whenComplete((formats, failure) -> executor.execute(() -> {
                asking = false;
                askedNanos = System.nanoTime();
                asked = true;
                lowest = failure == null && formats.complete() ? formats.lowest() : 0;
                understood = lowest >= EntryHeader.READS_AS_7_2;
            }));
        }
    }

    /**
     * Why a command must not come into the log, empty if it may: a member that does not know it would pass over it, and
     * have other data.
     */
    String refusal(CommandSpec spec, @Nullable RaftGroup log) {
        if (log != null && !isLevel3(log) && LEVEL_3_COMMANDS.contains(spec.name()) && log.leadership().isLeader()) {
            return own() < EntryHeader.READS_LEVEL_3
                    ? "ERR '" + spec.name() + "' needs cluster level 3: run 'balsa cluster level 3'"
                    : "TRYAGAIN " + cannot("run '" + spec.name() + "'");
        }
        if (log == null || lowest >= EntryHeader.READS || !spec.has(CommandFlag.NOSCRIPT) || isSoleMember(log)) {
            return "";
        }
        Keyspace state = runner.keyspace();
        boolean leads = log.leadership().isLeader();
        return switch (spec.name()) {
            case "balsa|lend", "balsa|settle", "balsa|settled", "balsa|settlefree" ->
                state.transactions().seen() || !leads ? ""
                        : doWithout(log, EntryHeader.READS_TRANSACTIONS, "NOLOAN", "lend keys");
            case "balsa|sender" -> state.sessions().seen() || state.transactions().seen() || !leads ? ""
                    : doWithout(log, EntryHeader.READS_SESSIONS, "ERR", "resume writes");
            case "balsa|slots", "balsa|slotin" -> state.slots().version() != 0 ? ""
                    : tryAgain(log, EntryHeader.READS_SLOTS, "move slots");
            case "balsa|slotrun" -> tryAgain(log, EntryHeader.READS_LARGE_MOVES, "move large values");
            case "balsa|follow" -> tryAgain(log, EntryHeader.READS_FOLLOW, "follow a server");
            // Of other members whoever changes these asks that.
            case "balsa|setmap", "balsa|setgroups" -> own() == FIRST ? "ERR " + environment.unfinalizedReason() : "";
            default -> "";
        };
    }

    private String tryAgain(RaftGroup log, int needed, String what) {
        if (lowest >= needed) {
            return "";
        }
        ask(log);
        return own() == FIRST ? "ERR " + environment.unfinalizedReason() : "TRYAGAIN " + cannot(what);
    }

    /** Who is told that it must do without asks no more, so nobody is told before it is known. */
    private String doWithout(RaftGroup log, int needed, String code, String what) {
        if (lowest >= needed) {
            return "";
        }
        boolean known = asked;
        ask(log);
        return known ? code + " " + cannot(what) : "TRYAGAIN the members are asked whether they can " + what;
    }

    private static String cannot(String what) {
        return "a member does not answer, or is of a version or a level that cannot " + what;
    }

    /** This replica leads no longer. */
    void stop() {
        if (levelTimer != null) {
            levelTimer.close();
        }
        understood = false;
        lowest = 0;
        asked = false;
        askedNanos = System.nanoTime() - BELIEVED_NANOS;
    }
}
