package dev.balsa.raft;

/**
 * The proposer's context for an entry in flight. Exactly one of two things happens: it is passed to
 * {@link StateMachine#apply} with its entry, or {@link #failed} is called once.
 */
public interface Proposal {
    /** Called on any thread; must not block or throw. */
    void failed(RaftFailure failure);
}
