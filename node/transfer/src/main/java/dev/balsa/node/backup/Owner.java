package dev.balsa.node.backup;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The cluster and the history that a backup belongs to.
 *
 * @param cluster empty for a cluster below version 4, which has no ID
 * @param generation the number of recoveries from a lost quorum
 * @param recovery distinguishes two recoveries of one generation
 * @param createdMillis when the node's data directory was created; 0 if the cluster has no ID
 */
public record Owner(String cluster, long generation, String recovery, long createdMillis) {
    public static final Owner UNKNOWN = new Owner("", 0, "", 0);

    public static Owner parse(String text) {
        String[] words = text.split(":", -1);
        return new Owner(words[0], Long.parseLong(words[1]), words[2], Long.parseLong(words[3]));
    }

    public String text() {
        return cluster + ":" + generation + ":" + recovery + ":" + createdMillis;
    }

    /**
     * Returns why this cluster must not continue the backups of a destination, or null if it may.
     *
     * @param newest the newest recovery point there
     */
    @Nullable
    String objection(Owner previous, Instant newest) {
        if (previous.cluster.isEmpty() && createdMillis > newest.toEpochMilli()) {
            return "has backups that ended before this node was created";
        }
        if (!previous.cluster.isEmpty() && !previous.cluster.equals(cluster)) {
            return "belongs to another cluster, " + previous.cluster;
        }
        return generation > previous.generation || recovery.equals(previous.recovery) || equals(UNKNOWN)
                ? null
                : "belongs to nodes that were recovered without this one";
    }
}
