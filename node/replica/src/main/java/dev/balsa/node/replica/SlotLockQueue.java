package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.TransactionMessages;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * The lock wait queue of a leader. Commands on slots that a cross-group transaction has locked wait here before they
 * are proposed, so no log entry meets a lock. A later command on a contended slot, or of a connection with a waiting
 * command, queues behind the earlier ones. Owned by the group's loop.
 */
final class SlotLockQueue {
    /** The reason for refusing a request that has waited too long for a lock. */
    static final String LOCKED = "its keys are locked by a cross-group command";

    private static final long WAIT_MAX_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_MILLIS = 250;

    private final GroupContext group;
    private final BiConsumer<Request, Args> admit;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    /** The prepares that are proposed but not applied. */
    private final IdentityHashMap<Request, Needs> inProgress = new IdentityHashMap<>();
    /** The slots that queued commands and proposed prepares need. */
    private final BitSet taken = new BitSet();
    /** The connections of the queued commands. */
    private final Set<Long> clients = new HashSet<>();

    private boolean allTaken;
    private long bytes;
    private long changes;
    private boolean timed;
    private boolean commitsWait;

    /** @param admit receives a request when it may proceed */
    SlotLockQueue(GroupContext group, BiConsumer<Request, Args> admit) {
        this.group = group;
        this.admit = admit;
    }

    private record Waiting(Request request, Args args, Needs needs, long sinceNanos) {}

    /** The slots that a command needs. */
    private static final class Needs implements CommandSlots.Sink {
        private int[] slots = new int[4];
        private int count;
        private boolean all;
        private boolean commits;

        @Override
        public void slot(int slot) {
            slots = count == slots.length ? Arrays.copyOf(slots, count * 2) : slots;
            slots[count++] = slot;
        }

        @Override
        public void emptied() {
            all = true;
        }

        @Override
        public void read(int from) {
            all = true;
        }

        @Override
        public void requiresUnlocked(int slot) {
            slot(slot);
        }
    }

    /** Returns whether no slot is locked or about to be, and nothing waits. */
    boolean isIdle() {
        return !commitsWait
                && group.runner.state().transactions().isEmpty()
                && waiting.isEmpty()
                && inProgress.isEmpty();
    }

    /** Returns true if the queue has taken over the request, which it will admit again itself. */
    boolean tryIntercept(Request request, Args args) {
        boolean prepares = TransactionMessages.Prepare.isOne(request.spec().name());
        if (!prepares && isIdle()) {
            return false;
        }
        if (inProgress.containsKey(request)) {
            return false;
        }
        Needs needs = new Needs();
        CommandSlots.find(Commands.TABLE, args, needs);
        needs.commits = CommitRequest.isOne(request.spec().name());
        if (mustWait(request, needs)) {
            hold(request, args, needs);
            return true;
        }
        if (prepares) {
            prepare(request, args, needs);
        }
        return prepares;
    }

    /** Reserves the slots, so that no command that needs them enters the log behind the prepare. */
    private void prepare(Request request, Args args, Needs needs) {
        Request tracked = InternalRequest.intercepting(request, response -> {
            inProgress.values().remove(needs);
            readmit();
            if (!waiting.isEmpty()) {
                group.loop.execute(this::resume); // Runs after the entry, when the state shows the locks.
            }
            response.sendTo(request);
        });
        inProgress.put(tracked, needs);
        take(needs);
        admit.accept(tracked, args);
    }

    private boolean mustWait(Request request, Needs needs) {
        TransactionTable now = group.runner.state().transactions();
        if (needs.commits && commitsWait || wouldOvertake(request, needs)) {
            return true;
        }
        if (needs.all) {
            return !now.isEmpty() || !waiting.isEmpty() || !inProgress.isEmpty();
        }
        for (int i = 0; i < needs.count; i++) {
            if (allTaken || taken.get(needs.slots[i]) || now.isLocked(needs.slots[i])) {
                return true;
            }
        }
        return false;
    }

    /** An internal message without slots may pass, because it may be the one that releases the lock. */
    private boolean wouldOvertake(Request request, Needs needs) {
        return request.isPipelined()
                && clients.contains(request.clientId())
                && (needs.count > 0
                        || !InternalCommand.isInternal(request.spec().name()));
    }

    private void enqueue(Waiting one) {
        waiting.add(one);
        clients.add(one.request.clientId());
        take(one.needs);
    }

    private void take(Needs needs) {
        allTaken |= needs.all;
        for (int i = 0; i < needs.count; i++) {
            taken.set(needs.slots[i]);
        }
    }

    private void readmit() {
        allTaken = false;
        taken.clear();
        inProgress.values().forEach(this::take);
        waiting.forEach(one -> take(one.needs));
    }

    private void hold(Request request, Args args, Needs needs) {
        int length = args.end() - args.start();
        if (bytes + length > group.config.waitingMaxBytes()) {
            request.notExecuted(new Refusal.Busy(LOCKED), args);
            return;
        }
        bytes += length;
        enqueue(new Waiting(request, args.keep(), needs, group.environment.nanos()));
        setTimer();
    }

    private void setTimer() {
        if (!timed) {
            timed = true;
            var _ = group.loop.schedule(
                    () -> {
                        timed = false;
                        resume();
                    },
                    POLL_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Pauses or resumes cross-group commits. Shortly after a pause, no transaction is partly committed. */
    void commitsWait(boolean wanted) {
        commitsWait = wanted;
        resume();
    }

    /** Called after each entry, which may have released slot locks. */
    void onApplied() {
        long now = group.runner.state().transactions().changes();
        if (changes != now) {
            changes = now;
            resume();
        }
    }

    private void resume() {
        if (waiting.isEmpty()) {
            return;
        }
        if (group.scripts.isRunning()) {
            setTimer(); // The requests would be deferred behind those that have arrived during the script.
            return;
        }
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        clients.clear();
        readmit();
        for (Waiting one : all) {
            boolean late = group.environment.nanos() - one.sinceNanos > WAIT_MAX_NANOS;
            if (!late && mustWait(one.request, one.needs)) {
                enqueue(one);
                continue;
            }
            bytes -= one.args.end() - one.args.start();
            if (late) {
                one.request.notExecuted(new Refusal.Busy(LOCKED), one.args);
            } else {
                admit.accept(one.request, one.args);
            }
        }
        if (!waiting.isEmpty()) {
            setTimer();
        }
    }

    /** Refuses all queued requests because this replica has stepped down or closed. Another may serve them. */
    void refuseAll() {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        clients.clear();
        bytes = 0;
        readmit();
        all.forEach(one -> one.request.notExecuted(new Refusal.NotLeader(""), one.args));
    }
}
