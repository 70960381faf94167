package dev.balsa.raft.jraft.rpc;

import dev.balsa.raft.jraft.lease.LeaseMessage;

/** The part that leases play in the requests of other members. Thread-safe; called on event loops. */
public interface LeaseEndpoint {
    LeaseEndpoint NONE = new LeaseEndpoint() {};

    default LeaseMessage answer(LeaseMessage request) {
        return request.refusal();
    }

    /** Returns whether the local replica of a group may accept entries of this term now. */
    default boolean acceptsEntries(String group, long term) {
        return true;
    }
}
