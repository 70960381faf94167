package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Choices;
import dev.balsa.chaos.simulation.trial.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * How the nodes of a run use the disk tier. Neighbors differ, so that the replicas of a group hold the same data in
 * different places.
 *
 * @param modes those of the nodes 1, 2 and 3, which repeat for further nodes
 */
record TierLayout(List<Mode> modes) {
    /** The limit of a {@link Mode#SMALL} node, which {@link FillerLoad} exceeds. */
    static final int SMALL_BYTES = 4 << 20;

    /** The fixed samples of the tests, which are chosen for their traces, stay below this seed. */
    private static final long FIRST_SEED = 1_000_000_000;

    /** Every fourth seed of the cluster tier, whose seeds are even. */
    private static final int SEED_INTERVAL = 8;

    enum Mode {
        NONE,
        RANDOM,
        ALL,
        /** The default placement, with little memory. */
        SMALL
    }

    /** Returns whether a seed may use the disk tier. This draws no random number, so it changes no other seed. */
    static boolean isFor(long seed) {
        return (seed < 0 || seed >= FIRST_SEED) && seed % SEED_INTERVAL == 0;
    }

    /** @param mayBeSmall whether the run can afford the data that fills a small node */
    static TierLayout choose(Choices choices, int nodes, boolean mayBeSmall) {
        List<Mode> modes = new ArrayList<>(
                mayBeSmall && choices.oneIn(2)
                        ? List.of(Mode.SMALL, choices.any(List.of(Mode.RANDOM, Mode.ALL)), Mode.NONE)
                        : List.of(Mode.ALL, Mode.RANDOM, Mode.NONE));
        Collections.rotate(modes, nodes < modes.size() ? 0 : choices.random.nextInt(modes.size()));
        return new TierLayout(List.copyOf(modes));
    }

    boolean hasSmallNodes() {
        return modes.contains(Mode.SMALL);
    }

    /** Returns the directives of the node with this number. */
    List<String> directives(int node) {
        String enabled = "tier-max-bytes 1gb";
        return switch (modes.get((node - 1) % modes.size())) {
            case NONE -> List.of();
            case RANDOM -> List.of(enabled, "tier-placement random");
            case ALL -> List.of(enabled, "tier-placement all");
            case SMALL -> List.of(enabled, "node-maxmemory " + SMALL_BYTES);
        };
    }

    @Override
    public String toString() {
        return "cold values " + modes.stream().map(Fault::nameOf).collect(Collectors.joining("/"));
    }
}
