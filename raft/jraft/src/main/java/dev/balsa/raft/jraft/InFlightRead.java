package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.StepTimes;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A read barrier in flight. Completes exactly once. Thread-safe by compare-and-set. */
final class InFlightRead extends ReadIndexClosure implements ReadIndexRounds.Read {
    private final GroupView group;
    private final BooleanSupplier isValid;
    private final Consumer<InFlightRead> onEnd;
    private final RaftGroup.ReadDone done;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final StepTimes times;
    private final long sinceNanos = System.nanoTime();
    final long sinceTick;

    /** @param isValid see {@link JRaftGroup#readIndexCheck} */
    InFlightRead(
            GroupView group,
            BooleanSupplier isValid,
            Consumer<InFlightRead> onEnd,
            RaftGroup.ReadDone done,
            long sinceTick,
            StepTimes times) {
        // Disables JRaft's per-read timer; the group times out reads itself.
        super(-1);
        this.group = group;
        this.isValid = isValid;
        this.onEnd = onEnd;
        this.done = done;
        this.sinceTick = sinceTick;
        this.times = times;
    }

    boolean hasEnded() {
        return ended.get();
    }

    @Override
    public void run(Status status, long index, byte @Nullable [] context) {
        if (!status.isOk()) {
            fail(Failures.ofRead(status, group.leadership().leader()));
        } else if (isValid.getAsBoolean()) {
            ready(index);
        } else {
            fail(new RaftFailure.Busy("the leadership is changing"));
        }
    }

    @Override
    public void ready(long index) {
        if (ended.compareAndSet(false, true)) {
            onEnd.accept(this);
            times.confirmed(System.nanoTime() - sinceNanos);
            done.ready(index);
        }
    }

    void fail(RaftFailure failure) {
        if (ended.compareAndSet(false, true)) {
            onEnd.accept(this);
            done.failed(failure);
        }
    }
}
