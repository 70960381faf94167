package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.command.call.CommitRequest;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lock wait queue of a leader. Commands on slots that a cross-group transaction has locked wait here before they
 * are proposed, so no log entry meets a lock. A later command on a contended slot queues behind the earlier ones, which
 * preserves the order of each client's commands. Owned by the group's loop.
 */
public final class SlotLockQueue {
    /** Why a request has to be tried again that has waited for keys on loan. */
    public static final String LENT = "its keys are in use by a command over several groups";

    private static final String LEND = "balsa|lend";
    private static final long WAIT_MAX_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOOK_MILLIS = 250;

    private final EventLoop loop;
    private final Supplier<TransactionTable> transactions;
    private final long maxBytes;
    private final BiConsumer<Request, Args> owner;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    /** What is to be lent by entries that are not applied yet. */
    private final List<PrepareRequest> underWay = new ArrayList<>();
    /** Slots that those need who wait, or are to be lent. */
    private final BitSet taken = new BitSet();
    private boolean allTaken;
    private long bytes;
    private long changes;
    private boolean timed;
    private boolean settlementsWait;

    /**
     * @param transactions what the group has lent
     * @param maxBytes of the commands that wait
     * @param owner takes them when they need not wait any more
     */
    public SlotLockQueue(EventLoop loop, Supplier<TransactionTable> transactions, long maxBytes, BiConsumer<Request,
            Args> owner) {
        this.loop = loop;
        this.transactions = transactions;
        this.maxBytes = maxBytes;
        this.owner = owner;
    }

    private record Waiting(Request request, Args args, Needs needs, long sinceNanos) {}

    /** The slots that a command needs. */
    private static final class Needs implements CommandSlots.Sink {
        private int[] slots = new int[4];
        private int count;
        private boolean all;
        private boolean settles;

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
        public void unlent(int slot) {
            slot(slot);
        }
    }

    /** Whether the request is none of the group's business yet: it comes again later. */
    public boolean tryIntercept(Request request, Args args) {
        boolean lends = request.spec().name().equals(LEND) && !(request instanceof PrepareRequest);
        if (!lends && !settlementsWait && transactions.get().isEmpty() && waiting.isEmpty() && underWay.isEmpty()) {
            return false;
        }
        Needs needs = new Needs();
        CommandSlots.find(Commands.TABLE, args, needs);
        needs.settles = CommitRequest.isOne(request.spec().name());
        if (!(request instanceof PrepareRequest) && mustWait(needs)) {
            hold(request, args, needs);
            return true;
        }
        if (lends) {
            PrepareRequest lending = new PrepareRequest(request, needs);
            underWay.add(lending);
            take(needs);
            owner.accept(lending, args);
        }
        return lends;
    }

    private boolean mustWait(Needs needs) {
        TransactionTable now = transactions.get();
        if (needs.settles && settlementsWait) {
            return true;
        }
        if (needs.all) {
            return !now.isEmpty() || !waiting.isEmpty() || !underWay.isEmpty();
        }
        for (int i = 0; i < needs.count; i++) {
            if (allTaken || taken.get(needs.slots[i]) || now.isLocked(needs.slots[i])) {
                return true;
            }
        }
        return false;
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
        underWay.forEach(one -> take(one.needs));
        waiting.forEach(one -> take(one.needs));
    }

    private void hold(Request request, Args args, Needs needs) {
        int length = args.end() - args.start();
        if (bytes + length > maxBytes) {
            request.notExecuted(new Refusal.Busy(LENT), args);
            return;
        }
        bytes += length;
        take(needs);
        waiting.add(new Waiting(request, args.keep(), needs, System.nanoTime()));
        setTimer();
    }

    private void setTimer() {
        if (!timed) {
            timed = true;
            var _ = loop.schedule(() -> {
                timed = false;
                goOn();
            }, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Whether commands with keys of other groups wait: soon after, none is half done. */
    public void settlementsWait(boolean wanted) {
        settlementsWait = wanted;
        goOn();
    }

    /** An entry was applied: slots may be back. */
    public void onApplied() {
        long now = transactions.get().changes();
        if (changes != now) {
            changes = now;
            goOn();
        }
    }

    private void goOn() {
        if (waiting.isEmpty()) {
            return;
        }
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        readmit();
        for (Waiting one : all) {
            boolean late = System.nanoTime() - one.sinceNanos > WAIT_MAX_NANOS;
            if (!late && mustWait(one.needs)) {
                waiting.add(one);
                take(one.needs);
                continue;
            }
            bytes -= one.args.end() - one.args.start();
            if (late) {
                one.request.notExecuted(new Refusal.Busy(LENT), one.args);
            } else {
                owner.accept(one.request, one.args);
            }
        }
        if (!waiting.isEmpty()) {
            setTimer();
        }
    }

    /** This replica leads no longer, or has ended: another may serve them. */
    public void refuseAll() {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        bytes = 0;
        readmit();
        all.forEach(one -> one.request.notExecuted(new Refusal.NotLeader(""), one.args));
    }

    /** A request to lend slots: from now on nothing that needs them may come behind it into the log. */
    private final class PrepareRequest implements Request {
        private final Request request;
        private final Needs needs;

        PrepareRequest(Request request, Needs needs) {
            this.request = request;
            this.needs = needs;
        }

        private void ends() {
            underWay.remove(this);
            readmit();
            if (!waiting.isEmpty()) {
                // Behind the entry, if it is one: by then the state says what is lent.
                loop.execute(SlotLockQueue.this::goOn);
            }
        }

        @Override
        public void reply(byte[] reply, int offset, int length) {
            ends();
            request.reply(reply, offset, length);
        }

        @Override
        public void notExecuted(Refusal refusal, Args args) {
            ends();
            request.notExecuted(refusal, args);
        }

        @Override
        public void outcomeUnknown(String reason) {
            ends();
            request.outcomeUnknown(reason);
        }

        @Override
        public CommandSpec spec() {
            return request.spec();
        }

        @Override
        public EventLoop loop() {
            return request.loop();
        }

        @Override
        public int database() {
            return request.database();
        }

        @Override
        public int protocol() {
            return request.protocol();
        }

        @Override
        public long clientId() {
            return request.clientId();
        }

        @Override
        public long sessionId() {
            return request.sessionId();
        }

        @Override
        public long number() {
            return request.number();
        }

        @Override
        public long startedNanos() {
            return request.startedNanos();
        }

        @Override
        public @Nullable Unblock unblocked() {
            return request.unblocked();
        }
    }
}
