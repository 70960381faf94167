package dev.balsa.node.psync;

import java.util.Map;

/**
 * The part that a log entry plays in a slot migration. The replicas of a node apply their logs independently, so the
 * target may serve the slots before the source has applied its last write to them. The stream restores the order: an
 * entry that takes slots over waits for the entry that fenced them. Attempt numbers grow for each source group.
 *
 * @param group the group of the entry
 * @param fenced the highest attempt for which that group has stopped serving slots
 * @param awaited by source group, the attempt whose slots the entry takes over
 */
public record OwnershipTransfer(int group, long fenced, Map<Integer, Long> awaited) {
    /** @param fences by group, the highest attempt whose fence is in the stream */
    boolean isReady(Map<Integer, Long> fences) {
        return awaited.entrySet().stream()
                .allMatch(source -> fences.getOrDefault(source.getKey(), 0L) >= source.getValue());
    }
}
