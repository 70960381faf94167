package dev.balsa.chaos.nemesis;

/** The prerequisite of a fault. */
enum Need {
    NOTHING,
    NETWORK,
    DISKS,
    FILES,
    TIER_DISKS,
    TIER_FILES,
    CLOCKS,
    TRIPWIRES,
    TRIPWIRES_AND_NETWORK,
    PROXY;

    /** Returns why the prerequisite is not met, or an empty string. */
    String missing(Arena arena) {
        return switch (this) {
            case NOTHING -> "";
            case NETWORK -> arena.needsNetwork();
            case DISKS -> arena.needsDisks();
            case FILES, TRIPWIRES -> arena.needsFiles();
            case TRIPWIRES_AND_NETWORK -> arena.needsFiles().isEmpty() ? arena.needsNetwork() : arena.needsFiles();
            case TIER_DISKS -> arena.needsTierDisks();
            case TIER_FILES -> arena.needsTiers();
            case CLOCKS -> arena.needsClocks();
            case PROXY -> arena.cluster().proxies().isEmpty() ? "needs a local proxy" : "";
        };
    }
}
