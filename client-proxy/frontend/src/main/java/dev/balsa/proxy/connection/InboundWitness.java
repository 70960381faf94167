package dev.balsa.proxy.connection;

import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.ReadQuorum;
import dev.balsa.proxy.route.Router;
import io.netty.util.collection.IntObjectHashMap;

/** The statements with which a follower confirms the reads that it forwards on a link. Owned by the link's loop. */
final class InboundWitness {
    private final IntObjectHashMap<Statement> statements = new IntObjectHashMap<>(2);
    /** An earlier release checks only the group to which it assigns a key, which need not be the group that has it. */
    private boolean checksAllGroups;

    /** The treatment of a read. */
    enum Verdict {
        UNCONFIRMED,
        CONFIRMED,
        /** The read is confirmed, but would overtake earlier reads that wait for a ReadIndex round. */
        WAIT
    }

    private static final class Statement {
        private final ReadQuorum.Witness witness;
        private boolean accepted;

        Statement(ReadQuorum.Witness witness) {
            this.witness = witness;
        }
    }

    /** Records {@code BALSA WITNESS group member term}. A malformed statement confirms nothing. */
    void record(Args args) {
        if (args.is(2, ReadQuorum.Witness.ALL_GROUPS)) {
            checksAllGroups = true;
        } else if (checksAllGroups) {
            statements.put(GroupEnvelope.group(args),
                    new Statement(new ReadQuorum.Witness(args.text(3), args.number(4))));
        }
    }

    /** @param idle whether all earlier requests of the link are answered */
    Verdict check(int group, Router router, boolean idle) {
        Statement statement = statements.get(group);
        if (statement == null) {
            return Verdict.UNCONFIRMED;
        }
        boolean valid = router.readQuorum(group).isConfirmedBy(statement.witness);
        statement.accepted = valid && (statement.accepted || idle);
        return statement.accepted ? Verdict.CONFIRMED : valid ? Verdict.WAIT : Verdict.UNCONFIRMED;
    }
}
