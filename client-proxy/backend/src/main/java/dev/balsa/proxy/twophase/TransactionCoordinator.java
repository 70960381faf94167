package dev.balsa.proxy.twophase;

import dev.balsa.proto.internal.TransactionMessages;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proxy.task.LoopClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * State that the cross-group transactions of a frontend share: transaction ids, the log times of the groups, and the
 * completed transactions. Owned by an event loop.
 */
public final class TransactionCoordinator {
    /** A sample of a log time expires well before the 30 minutes after which a group refuses to commit. */
    private static final long TIME_MAX_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** The time for which values are copied after a group has refused a branch. */
    private static final long NO_BRANCHES_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int DONE_MILLIS = 50;
    private static final int DONE_MAX = 64;

    private final Map<Integer, ClockSample> times = new HashMap<>();
    private final Map<Integer, List<Long>> done = new HashMap<>();
    /** The commands that run one at a time; the head is running. */
    private final ArrayDeque<Runnable> turns = new ArrayDeque<>();

    private long lastId;
    private @Nullable Long branchRefusedNanos;

    private record ClockSample(long millis, long atNanos) {}

    /** @param lastId a random number, so that no two coordinators of a cluster use the same ids */
    public TransactionCoordinator(long lastId) {
        this.lastId = lastId;
    }

    long nextId() {
        return ++lastId;
    }

    /** Returns false if a group has recently been below the cluster version of transaction branches. */
    boolean mayUseBranches(LoopClock clock) {
        return branchRefusedNanos == null || clock.nanos() - branchRefusedNanos > NO_BRANCHES_NANOS;
    }

    void onBranchRefused(LoopClock clock) {
        branchRefusedNanos = clock.nanos();
    }

    /** Supplies a recent sample of a group's log time, or an error line if the group cannot coordinate. */
    void time(GroupClient client, int group, Consumer<Long> then, Consumer<String> failed) {
        ClockSample sample = times.get(group);
        if (sample != null && client.clock().nanos() - sample.atNanos < TIME_MAX_NANOS) {
            then.accept(sample.millis);
            return;
        }
        sendCommand(client, group, List.of(), then, failed);
    }

    /** Discards the sample, because the group's log time may have jumped. */
    void forgetTime(int group) {
        times.remove(group);
    }

    /** Queues a command with large values, to bound memory use, or with undeclared keys, to limit conflicts. */
    void awaitTurn(Runnable command) {
        turns.add(command);
        if (turns.size() == 1) {
            command.run();
        }
    }

    void endTurn(LoopClock clock) {
        turns.removeFirst();
        if (!turns.isEmpty()) {
            clock.schedule(0, turns.getFirst());
        }
    }

    /** Lets a group discard its record of a transaction, with the next batch. */
    void done(GroupClient client, int group, long id) {
        List<Long> ids = done.computeIfAbsent(group, _ -> new ArrayList<>());
        ids.add(id);
        if (ids.size() == 1) {
            client.clock().schedule(DONE_MILLIS, () -> sendDone(client, group, ids));
        } else if (ids.size() == DONE_MAX) {
            sendDone(client, group, ids);
        }
    }

    private void sendDone(GroupClient client, int group, List<Long> ids) {
        // If this fails, the group's transaction recovery cleans up.
        if (done.remove(group, ids)) {
            sendCommand(client, group, ids, _ -> {}, _ -> {});
        }
    }

    private void sendCommand(
            GroupClient client, int group, List<Long> ids, Consumer<Long> then, Consumer<String> failed) {
        long asked = client.clock().nanos();
        client.ask(group, TransactionMessages.forget(ids), reply -> {
            if (reply[0] != ':') {
                failed.accept(ReplyBytes.errorLine(reply));
                return;
            }
            long millis = ReplyBytes.number(reply, 0);
            times.put(group, new ClockSample(millis, asked));
            then.accept(millis);
        });
    }

    /** Runs a command as a transaction. */
    public void run(GroupClient client, CrossGroupCommand command, Consumer<TransactionResult> then) {
        new CrossGroupTransaction(this, client, command, then).start();
    }
}
