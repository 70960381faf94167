package dev.balsa.proto.log;

import dev.balsa.proto.internal.ErrorCode;
import java.util.List;

/**
 * The ordered scale of everything that replicas must agree on. A release that changes what a log entry does adds a
 * version here, and names the changes in {@link Feature}.
 *
 * <p>An operator raises the version that each node allows. A leader writes the lowest version among its members into
 * its entries, and the first such entry raises the version of the group's replicated state.
 */
public enum ClusterVersion {
    V1(1),
    V2(8),
    V3(9),
    V4(10),
    V5(11);

    public static final ClusterVersion NEWEST = V5;

    private static final List<ClusterVersion> ALL = List.of(values());

    private final int advertised;

    ClusterVersion(int advertised) {
        this.advertised = advertised;
    }

    /** @throws IllegalArgumentException if this release does not know the version */
    public static ClusterVersion of(long number) {
        if (number < 1 || number > ALL.size()) {
            throw new IllegalArgumentException(
                    "the cluster version must be from 1 to " + ALL.size() + ", not " + number);
        }
        return ALL.get((int) number - 1);
    }

    /** Returns the highest version that a member allows, given the number that it has {@link #advertised}. */
    public static ClusterVersion ofAdvertised(int number) {
        return ALL.reversed().stream()
                .filter(version -> version.advertised <= number)
                .findFirst()
                .orElse(V1);
    }

    public int number() {
        return ordinal() + 1;
    }

    /** Returns the encoding of this version in the Raft transport. */
    public int advertised() {
        return advertised;
    }

    public boolean supports(Feature feature) {
        return !isBelow(feature.since());
    }

    public boolean isBelow(ClusterVersion other) {
        return ordinal() < other.ordinal();
    }

    public ClusterVersion max(ClusterVersion other) {
        return isBelow(other) ? other : this;
    }

    /** Returns the cause and the remedy of a refusal at this version. */
    public String unfinalizedReason() {
        return unfinalizedError().substring("ERR ".length());
    }

    /** Returns the same as an error reply. */
    public String unfinalizedError() {
        return ErrorCode.NOT_FINALIZED.line("(cluster version " + number() + "); run 'balsa cluster finalize-upgrade'");
    }
}
