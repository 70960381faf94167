package dev.balsa.chaos.nemesis;

/** What a fault cannot do without. */
enum Need {
    NOTHING,
    NETWORK,
    DISKS,
    FILES,
    CLOCKS,
    TRIPWIRES,
    TRIPWIRES_AND_NETWORK,
    PROXY;

    /** Why it is not there, empty if it is. */
    String missing(Arena arena) {
        return switch (this) {
            case NOTHING -> "";
            case NETWORK -> arena.needsNetwork();
            case DISKS -> arena.needsDisks();
            case FILES, TRIPWIRES -> arena.needsFiles();
            case TRIPWIRES_AND_NETWORK -> arena.needsFiles().isEmpty() ? arena.needsNetwork() : arena.needsFiles();
            case CLOCKS -> arena.needsClocks();
            case PROXY -> arena.cluster().proxies().isEmpty() ? "needs a proxy of this machine" : "";
        };
    }
}
