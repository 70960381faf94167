package dev.balsa.node.controller.balance;

/** A change that would balance load or memory. The kinds are listed from the cheapest to the most expensive. */
sealed interface Remedy {
    /** A short description of the imbalance. */
    String why();

    /** A leadership transfer, which copies no data. */
    record Lead(String why, int group, String node) implements Remedy {}

    /** Two nodes exchange replicas: a large one of the fullest node for a small one of the other. Costs two copies. */
    record Swap(String why, String full, int large, String other, int small) implements Remedy {}

    /**
     * A slot migration, which costs a copy and a pause.
     *
     * @param share the fraction of the source's load to move, 0 to 1
     */
    record Shed(String why, int source, int target, double share) implements Remedy {}

    /** The cluster is balanced, or no change would help. */
    record None(String why) implements Remedy {}
}
