package dev.balsa.raft;

/** Listener for the duration of a group's steps, in nanoseconds. Called on many threads; must not block. */
public interface StepTimes {
    StepTimes NONE = new StepTimes() {};

    /** Called when the log tail has been synced to this replica's disk. */
    default void synced(long nanos) {}

    /** Called when an entry proposed here is committed and is next to be applied. */
    default void committed(long nanos) {}

    /** Called when a quorum has confirmed that this replica may serve reads. */
    default void confirmed(long nanos) {}
}
