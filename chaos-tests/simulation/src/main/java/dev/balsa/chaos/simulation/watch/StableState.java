package dev.balsa.chaos.simulation.watch;

/** What the storage of a replica has reported as durable. It must be there after every restart. */
final class StableState {
    long term;
    String vote = "";
    /** The term is 0 if it is unknown. */
    GroupHistory.Position last = GroupHistory.Position.START;
}
