package dev.balsa.node.replication;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.log.EntryHeader;
import dev.balsa.raft.RaftGroup;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Which kinds of entries a leader may write. Members of an older version stop when they meet a new one, or pass over
 * it, so it is used once all have said that they can read it, and from then on for good: who does not answer has read
 * some before. A member whose level is held back says that it cannot. Owned by the group's loop.
 */
final class EntryForm {
    private static final long BELIEVED_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The entries of the first version. */
    private static final int FIRST = 1;

    private final EntryRunner runner;
    private final Executor executor;
    private final GroupEnvironment environment;
    private boolean understood;
    private int lowest;
    private boolean asking;
    /** Whether the members have been asked since this replica leads. */
    private boolean asked;
    private long askedNanos = System.nanoTime() - BELIEVED_NANOS;

    /** @param executor runs tasks on the group's loop */
    EntryForm(EntryRunner runner, Executor executor, GroupEnvironment environment) {
        this.runner = runner;
        this.executor = executor;
        this.environment = environment;
    }

    /** Which entries this replica says that it can read. Any thread may ask. */
    int own() {
        return environment.heldBack().isEmpty() ? EntryHeader.READS : FIRST;
    }

    /** Whether it may write every kind of entry because nobody else has to read them. */
    boolean asksNobody(RaftGroup log) {
        return log.leadsAlone() && own() != FIRST;
    }

    /** Whether the next entry may have the effects of Redis 7.2 throughout; asks the members if it is not known. */
    boolean isAs72(RaftGroup log) {
        if (understood || asksNobody(log) || runner.keyspace().scripts().seenAs72()) {
            return true;
        }
        ask(log);
        return understood;
    }

    private void ask(RaftGroup log) {
        if (!asking && System.nanoTime() - askedNanos > BELIEVED_NANOS) {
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
        if (log == null || lowest >= EntryHeader.READS || !spec.has(CommandFlag.NOSCRIPT) || asksNobody(log)) {
            return "";
        }
        Keyspace state = runner.keyspace();
        boolean leads = log.leadership().isLeader();
        return switch (spec.name()) {
            case "balsa|lend", "balsa|settle", "balsa|settled", "balsa|settlefree" ->
                state.loans().seen() || !leads ? "" : doWithout(log, EntryHeader.READS_LOANS, "NOLOAN", "lend keys");
            case "balsa|sender" -> state.senders().seen() || state.loans().seen() || !leads ? ""
                    : doWithout(log, EntryHeader.READS_SENDERS, "ERR", "resume writes");
            case "balsa|slots", "balsa|slotin" -> state.slots().version() != 0 ? ""
                    : tryAgain(log, EntryHeader.READS_SLOTS, "move slots");
            case "balsa|slotrun" -> tryAgain(log, EntryHeader.READS_LARGE_MOVES, "move large values");
            case "balsa|follow" -> tryAgain(log, EntryHeader.READS_FOLLOW, "follow a server");
            // Of other members whoever changes these asks that.
            case "balsa|setmap", "balsa|setgroups" -> own() == FIRST ? "ERR " + environment.heldBack() : "";
            default -> "";
        };
    }

    private String tryAgain(RaftGroup log, int needed, String what) {
        if (lowest >= needed) {
            return "";
        }
        ask(log);
        return own() == FIRST ? "ERR " + environment.heldBack() : "TRYAGAIN " + cannot(what);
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
        understood = false;
        lowest = 0;
        asked = false;
        askedNanos = System.nanoTime() - BELIEVED_NANOS;
    }
}
