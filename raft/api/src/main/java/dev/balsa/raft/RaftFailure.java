package dev.balsa.raft;

import org.jspecify.annotations.Nullable;

/** The reason why a proposal or a read barrier failed. Only {@link OutcomeUnknown} may still take effect. */
public sealed interface RaftFailure {
    /**
     * Not appended, will never be applied: this replica is not the leader. {@code leader} is the leader's Raft address,
     * if known.
     */
    record NotLeader(@Nullable String leader) implements RaftFailure {}

    /** Not appended, will never be applied: too many requests are in flight. Retry later. */
    record Busy(String reason) implements RaftFailure {
        /** The start of the reason if a read barrier got no result in time. */
        public static final String READ_TIMEOUT = "read barrier timeout";
    }

    /** Appended locally before leadership was lost: the entry may or may not be applied eventually. */
    record OutcomeUnknown(String reason) implements RaftFailure {}

    /** Not appended, will never be applied: the group is closed or has failed (e.g. its disk is full). */
    record Closed(String reason) implements RaftFailure {}
}
