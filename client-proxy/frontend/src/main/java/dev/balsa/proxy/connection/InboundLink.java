package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import dev.balsa.proxy.route.Router;
import org.jspecify.annotations.Nullable;

/**
 * The state of a connection that is a link from another frontend: the session that numbers its writes, and the
 * statements that confirm its reads. A client's connection has neither. Owned by the connection's event loop.
 */
final class InboundLink {
    private final Router router;
    private final ReplyQueue answers;
    private final InboundSession numbers = new InboundSession();
    /** Null unless the connection is the link of a follower. */
    private @Nullable InboundWitness witness;

    InboundLink(Router router, ReplyQueue answers) {
        this.router = router;
        this.answers = answers;
    }

    /** See {@link InboundSession#isFor}. */
    boolean isFor(int group) {
        return numbers.isFor(group);
    }

    /** Returns the sink for the next request, which is addressed to a group and may open the session. */
    ReplySink sinkFor(CommandEntry entry, Args args, int group) {
        return numbers.replies(answers, entry, args, group, answers.lastPlace() + 1);
    }

    /** Gives the next request its sequence number. */
    void number(Pending next) {
        numbers.count(next, answers.lastPlace() + 1);
    }

    void recordWitness(Args args) {
        witness = witness == null ? new InboundWitness() : witness;
        witness.record(args);
    }

    /** See {@link InboundWitness#check}. */
    long confirmedTerm(CommandEntry entry, int group) {
        return witness == null || entry.writes()
                ? 0
                : witness.check(group, router.readQuorum(group), answers.unanswered() == 0);
    }
}
