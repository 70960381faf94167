package dev.balsa.node.replica;

import dev.balsa.proxy.backend.ReadQuorum;
import dev.balsa.raft.LocalReads;

/** What a frontend may ask a local replica about reads, without a visit to the group's loop. Thread-safe. */
final class ReplicaQuorum implements ReadQuorum {
    private volatile LocalReads log = LocalReads.NONE;
    private volatile Witness witness = Witness.NONE;
    private volatile boolean leasesAllowed;

    void open(LocalReads opened) {
        log = opened;
    }

    void allowLeases(boolean allowed) {
        leasesAllowed = allowed;
    }

    @Override
    public Witness witness() {
        long term = log.followedTerm();
        Witness known = witness;
        if (known.term() != term) {
            known = term == 0 ? Witness.NONE : new Witness(log.member(), term);
            witness = known;
        }
        return known;
    }

    @Override
    public boolean isConfirmedBy(Witness follower) {
        return log.formsQuorumWith(follower.member(), follower.term());
    }

    @Override
    public boolean hasReplicaLease() {
        return leasesAllowed && log.expectsReplicaLease();
    }
}
