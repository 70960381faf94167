package dev.balsa.chaos.simulation.watch;

/** What the storage of a replica has reported as durable. It must be there after every restart. */
final class StableState {
    long term;
    String vote = "";
    /** The term is 0 if it is unknown. */
    GroupHistory.Position last = GroupHistory.Position.START;
    /** The log ends here at the latest. A truncated entry must not return. */
    long endMax = Long.MAX_VALUE;
    /** The first entry of the last append; 0 if it is unknown. */
    long lastBatch;
}
