package dev.balsa.node.replication;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.log.EntryHeader;
import dev.balsa.raft.RaftGroup;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Whether a leader's entries may say that commands have the effects of Redis 7.2 throughout. Members of an older
 * version stop when they meet such an entry, so it is used once all have said that they can read it, and from then on
 * for good: who does not answer has read some before. Owned by the group's loop.
 */
final class EntryForm {
    private static final long BELIEVED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final EntryRunner runner;
    private final Executor executor;
    private boolean understood;
    private int lowest;
    private boolean asking;
    /** Whether the members have been asked since this replica leads. */
    private boolean asked;
    private long askedNanos = System.nanoTime() - BELIEVED_NANOS;

    /** @param executor runs tasks on the group's loop */
    EntryForm(EntryRunner runner, Executor executor) {
        this.runner = runner;
        this.executor = executor;
    }

    /** For the next entry; asks the members if that is not known yet. */
    boolean isAs72(RaftGroup log) {
        if (understood || log.leadsAlone() || runner.keyspace().scripts().seenAs72()) {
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
     * Why a command must not come into the log, empty if it may: a member that does not know how to follow another
     * server would pass over it, and have other data.
     */
    String refusal(CommandSpec spec, @Nullable RaftGroup log) {
        if (log == null || lowest >= EntryHeader.READS_LOANS || !spec.has(CommandFlag.NOSCRIPT) || log.leadsAlone()) {
            return "";
        }
        if (spec.name().equals("balsa|lend") || spec.name().startsWith("balsa|settle")) {
            return refusalOfLoan(log);
        }
        boolean slots = spec.name().startsWith("balsa|slot") && runner.keyspace().slots().version() == 0;
        boolean follows = spec.name().equals("balsa|follow") && lowest < EntryHeader.READS_FOLLOW;
        boolean numbers = spec.name().equals("balsa|sender") && lowest < EntryHeader.READS_SENDERS
                && !runner.keyspace().senders().seen() && !runner.keyspace().loans().seen()
                && log.leadership().isLeader();
        if (numbers) {
            // Who hears that it must do without asks no more, so nobody is told before it is known.
            boolean known = asked;
            ask(log);
            return known ? "ERR a member does not answer, or is of a version that cannot resume writes"
                    : "TRYAGAIN the members are asked whether they can resume writes";
        }
        if (!slots && !follows || slots && lowest >= EntryHeader.READS_SLOTS) {
            return "";
        }
        ask(log);
        return "TRYAGAIN a member does not answer, or is of a version that cannot "
                + (slots ? "move slots" : "follow a server");
    }

    private String refusalOfLoan(RaftGroup log) {
        if (runner.keyspace().loans().seen() || !log.leadership().isLeader()) {
            return "";
        }
        boolean known = asked;
        ask(log);
        return known ? "NOLOAN a member does not answer, or is of a version that cannot lend keys"
                : "TRYAGAIN the members are asked whether they can lend keys";
    }

    /** This replica leads no longer. */
    void stop() {
        understood = false;
        lowest = 0;
        asked = false;
        askedNanos = System.nanoTime() - BELIEVED_NANOS;
    }
}
