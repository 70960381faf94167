package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Status;
import dev.balsa.raft.RaftFailure;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Translates JRaft statuses into failures. Stateless.
 *
 * <p>A failure is definite only if its status provably precedes the append. EPERM does not prove that: "Is not leader."
 * and a mismatch of the expected term are returned before anything is appended, but "Leader stepped down" is returned
 * for entries that are already in the log and may still be committed by the next leader. The texts are those of JRaft
 * 1.4.1 ({@code NodeImpl.executeApplyingTasks}, {@code ClosureQueueImpl.clear}). If a text changes, a definite failure
 * becomes an unknown outcome, never the reverse.
 */
final class Failures {
    private static final String NOT_LEADER = "Is not leader.";
    private static final String OTHER_TERM = "expected_term=";

    private Failures() {}

    /** Translates the failure of a proposal. */
    static RaftFailure ofProposal(Status status, @Nullable String leader) {
        String text = text(status);
        return switch (status.getRaftError()) {
            case EPERM ->
                text.equals(NOT_LEADER) || text.startsWith(OTHER_TERM)
                        ? new RaftFailure.NotLeader(leader)
                        : new RaftFailure.OutcomeUnknown(text);
            // The ring or the log's memory is full, or a leadership transfer is in progress. These checks precede the
            // append.
            case EBUSY -> new RaftFailure.Busy(text);
            case ENODESHUTDOWN -> new RaftFailure.Closed(text);
            default -> new RaftFailure.OutcomeUnknown(text);
        };
    }

    /** Translates the failure of a read barrier, which is never ambiguous because a read has no effect. */
    static RaftFailure ofRead(Status status, @Nullable String leader) {
        String text = text(status);
        return switch (status.getRaftError()) {
            case EPERM -> new RaftFailure.NotLeader(leader);
            case ENODESHUTDOWN, EHOSTDOWN, ESTOP, ESHUTDOWN -> new RaftFailure.Closed(text);
            default -> new RaftFailure.Busy(text);
        };
    }

    static String text(Status status) {
        String text = status.getErrorMsg();
        return text == null ? String.valueOf(status.getRaftError()) : text;
    }

    static void complete(CompletableFuture<Void> result, Status status) {
        if (status.isOk()) {
            result.complete(null);
        } else {
            result.completeExceptionally(new IllegalStateException(text(status)));
        }
    }
}
