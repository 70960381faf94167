package dev.balsa.node.controller.balance;

/** What would make load or memory more even, the cheapest first. */
sealed interface Remedy {
    /** What is uneven, in a few words. */
    String why();

    /** Another node leads a group: it costs nothing. */
    record Lead(String why, int group, String node) implements Remedy {}

    /** Two nodes exchange replicas, a large one of the full node for a small one of the other: two copies. */
    record Swap(String why, String full, int large, String other, int small) implements Remedy {}

    /**
     * Slots go to another group: a copy and a pause.
     *
     * @param share of the source's load, 0 to 1
     */
    record Shed(String why, int source, int target, double share) implements Remedy {}

    /** Nothing is uneven, or nothing would help. */
    record None(String why) implements Remedy {}
}
