package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.StepTimes;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A proposal in flight. It completes exactly once, with the first of these events: the apply thread takes it, JRaft
 * runs it with a failure, the proposing call throws, or the group fails it on closing. JRaft may cause two of these for
 * one task.
 *
 * <p>Thread-safe by compare-and-set.
 */
final class InFlightProposal extends AtomicBoolean implements Closure {
    private static final long serialVersionUID = 1;

    private final transient GroupView group;
    private final transient Consumer<InFlightProposal> onEnd;
    private final transient Proposal proposal;
    /** The group's tick at the time of the proposal. An age in ticks excludes pauses of this process. */
    final long sinceTick;

    private final transient StepTimes times;
    private final transient long sinceNanos = System.nanoTime();

    InFlightProposal(
            GroupView group, Consumer<InFlightProposal> onEnd, Proposal proposal, long sinceTick, StepTimes times) {
        this.group = group;
        this.onEnd = onEnd;
        this.proposal = proposal;
        this.sinceTick = sinceTick;
        this.times = times;
    }

    /** For the apply thread: returns the proposal of a committed entry, or null if it has already completed. */
    @Nullable
    Proposal take() {
        if (!compareAndSet(false, true)) {
            return null;
        }
        onEnd.accept(this);
        times.committed(System.nanoTime() - sinceNanos);
        return proposal;
    }

    /** JRaft calls this only for entries that are not applied. */
    @Override
    public void run(Status status) {
        fail(
                status.isOk()
                        ? new RaftFailure.OutcomeUnknown("JRaft completed the entry without applying it")
                        : Failures.ofProposal(status, group.leadership().leader()));
    }

    void fail(RaftFailure failure) {
        if (compareAndSet(false, true)) {
            onEnd.accept(this);
            proposal.failed(failure);
        }
    }
}
