package dev.balsa.raft;

/** Hears how long the steps of a group take, in nanoseconds. Called on many threads; must return at once. */
public interface StepTimes {
    StepTimes NONE = new StepTimes() {};

    /** The end of the log was brought to this replica's disk. */
    default void synced(long nanos) {}

    /** An entry that was proposed here is committed, and its turn to be applied has come. */
    default void committed(long nanos) {}

    /** A majority has confirmed that this replica may answer reads. */
    default void confirmed(long nanos) {}
}
