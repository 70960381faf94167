package dev.balsa.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Drops the warnings of JRaft that describe the normal catch-up of a new or returning replica, or that repeat what the
 * transport has already reported once. Stateless.
 */
final class RoutineWarnings extends TurboFilter {
    /** Parts of the formats of those warnings. */
    private static final List<String> ROUTINE = List.of(
            // The leader probes for the last common entry, and may send entries twice.
            "reject term_unmatched AppendEntriesRequest",
            "Received entries of which the lastLog=",
            "installing snapshot",
            "can't do preVote as it is not in conf",
            // The request of a new replica and the change of the map both add it; the later attempt is redundant.
            "refused configuration concurrent changing",
            "Fail to check install snapshot connection");

    private static final List<String> FAILED_CALLS = List.of("Fail to issue RPC to", "Fail to install snapshot at");
    /** The peer is not connected, is still opening its replicas, or is busy with a snapshot. */
    private static final List<String> ROUTINE_CAUSES =
            List.of("Check connection[", "Peer id not found", "is installing snapshot");

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        if (!level.isGreaterOrEqual(Level.WARN)
                || format == null
                || thrown != null
                || !logger.getName().startsWith("com.alipay")) {
            return FilterReply.NEUTRAL;
        }
        boolean routine = ROUTINE.stream().anyMatch(format::contains)
                || FAILED_CALLS.stream().anyMatch(format::startsWith)
                        && ROUTINE_CAUSES.stream().anyMatch(Arrays.toString(arguments)::contains);
        return routine ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
