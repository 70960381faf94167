package dev.balsa.node.replica;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Run;
import java.util.function.Consumer;

/**
 * The replies to the first commands of a run, which share one reading of the clock, one update of the statistics and one
 * delivery. Owned by the group's loop.
 */
final class RunReplies {
    private final CommandObserver observer;
    private final GroupTimes times;
    private final Consumer<RuntimeException> onFailure;
    private final Args args = new Args();
    private final int[] ends = new int[Run.SIZE_MAX];
    private int count;

    RunReplies(CommandObserver observer, GroupTimes times, Consumer<RuntimeException> onFailure) {
        this.onFailure = onFailure;
        this.observer = observer;
        this.times = times;
    }

    int count() {
        return count;
    }

    /** Records that the next reply ends at this position of the buffer. */
    void add(int end) {
        ends[count++] = end;
    }

    void clear() {
        count = 0;
    }

    /**
     * Completes the commands that were added, of which there must be some.
     *
     * @param nanos their total execution time
     */
    void send(Run run, RespWriter replies, long nanos, long now) {
        int size = count;
        count = 0;
        if (!observer.tryRecord(run, size, nanos / size, now)) {
            for (int i = 0; i < size; i++) {
                observer.ran(run.request(i), run.request(i).args(args), nanos / size, now, times);
            }
        }
        if (observer.observesTraffic(run.bytes().length, ends[size - 1])) {
            for (int i = 0, from = 0; i < size; from = ends[i++]) {
                observer.replied(run.request(i), run.request(i).args(args), nanos / size, ends[i] - from);
            }
        }
        try {
            if (!run.tryReply(0, size, replies.array(), 0, ends[size - 1])) {
                for (int i = 0, from = 0; i < size; from = ends[i++]) {
                    run.request(i).reply(replies.array(), from, ends[i] - from);
                }
            }
        } catch (RuntimeException bug) {
            // The commands have run, so only their client is affected.
            onFailure.accept(bug);
            for (int i = 0; i < size; i++) {
                Refusals.giveUp(run.request(i), "the reply failed");
            }
        }
    }
}
