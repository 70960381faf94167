package dev.balsa.proxy.connection;

import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.ReadQuorum;
import io.netty.util.collection.IntObjectHashMap;

/** The statements with which a follower confirms the reads that it forwards on a link. Owned by the link's loop. */
final class InboundWitness {
    /** The read is confirmed, but would overtake earlier reads that wait for a ReadIndex round. */
    static final long WAIT = -1;

    private final IntObjectHashMap<Statement> statements = new IntObjectHashMap<>(2);
    /** An earlier release checks only the group to which it assigns a key, which need not be the group that has it. */
    private boolean checksAllGroups;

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
            statements.put(
                    GroupEnvelope.group(args), new Statement(new ReadQuorum.Witness(args.text(3), args.number(4))));
        }
    }

    /**
     * Returns the term in which a read of the group is confirmed, 0 if it is not, or {@link #WAIT}.
     *
     * @param idle whether all earlier requests of the link are answered
     */
    long check(int group, ReadQuorum quorum, boolean idle) {
        Statement statement = statements.get(group);
        if (statement == null) {
            return 0;
        }
        boolean valid = quorum.isConfirmedBy(statement.witness);
        statement.accepted = valid && (statement.accepted || idle);
        return statement.accepted ? statement.witness.term() : valid ? WAIT : 0;
    }
}
