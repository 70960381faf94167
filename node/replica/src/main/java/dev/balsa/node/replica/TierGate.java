package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.apply.EntryApplier;
import dev.balsa.node.command.apply.Lookahead;
import dev.balsa.node.command.call.ValueKeys;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.replica.DiskTier.Pressure;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/**
 * Holds requests back before their admission, until their cold values have been read, and until there is memory for a
 * write. A read that waited after its barrier would delay the next entry. The later requests of a client wait behind
 * the first one, but their records are read at once; other clients pass. Owned by the group's loop.
 */
final class TierGate {
    private static final long STALLED_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_MILLIS = 5;

    /** Every budget allows this much. */
    private static final long UNCHECKED_BYTES = 16 << 20;

    private final GroupContext group;
    private final DiskTier tier;
    private final BiConsumer<Request, Args> admit;
    private final HotKeySample sample;
    private final Map<Long, ArrayDeque<Waiting>> clients = new LinkedHashMap<>();
    private final Args runArgs = new Args();
    private final AtomicBoolean announced = new AtomicBoolean();
    private long bytes;
    private boolean timed;
    private boolean resuming;
    private final LongAdder delayedWrites = new LongAdder();

    private static final class Waiting {
        final Request request;
        final Args args;
        final long sinceNanos;
        volatile boolean fetched;

        Waiting(Request request, Args args, long sinceNanos) {
            this.request = request;
            this.args = args;
            this.sinceNanos = sinceNanos;
        }
    }

    /** @param admit receives a request when it may proceed */
    TierGate(GroupContext group, DiskTier tier, BiConsumer<Request, Args> admit) {
        this.group = group;
        this.tier = tier;
        this.admit = admit;
        sample = new HotKeySample(group);
    }

    HotKeySample sample() {
        return sample;
    }

    /** Returns the number of writes that have waited for memory. Thread-safe. */
    long delayedWrites() {
        return delayedWrites.sum();
    }

    private boolean isUnused() {
        return !tier.isActive() && clients.isEmpty();
    }

    private boolean mayLook() {
        return !group.scripts.isRunning() && !group.isClosed();
    }

    /** Returns true if the gate has taken over the request. */
    boolean tryIntercept(Request request, Args args) {
        if (isUnused()) {
            return false;
        }
        Fetch fetch = new Fetch(group.runner.keyspace());
        if (mayLook() && (group.leads() || request.followerMayServe())) {
            ValueKeys.find(Commands.TABLE, args, request.database(), isSampled(request) ? fetch.and(sample) : fetch);
        }
        if (fetch.coldBytes() > UNCHECKED_BYTES
                && fetch.coldBytes() > group.budget(0).dataBytes()) {
            Refusals.error(
                    request,
                    "OOM command not allowed when its cold values take more than the "
                            + (group.budget(0).dataBytes() >> 20) + " MB that are available: use fewer keys");
            return true;
        }
        boolean delayed = lacksMemory(request);
        if (!delayed && fetch.isEmpty() && !clients.containsKey(request.clientId())) {
            return false;
        }
        if (delayed) {
            delayedWrites.increment();
        }
        hold(request, args, fetch);
        return true;
    }

    private boolean isSampled(Request request) {
        return sample.isOpen() && !request.spec().isWrite() && !request.isNoTouch();
    }

    /** A write that frees memory may pass, unless it is a script. */
    private boolean lacksMemory(Request request) {
        return group.leads()
                && (request.spec().has(CommandFlag.DENYOOM) || EntryApplier.isScriptWrite(request.spec()))
                && tier.pressure() == Pressure.DELAY;
    }

    /** Returns whether no command of a run would be held back. */
    boolean admits(Run run) {
        if (isUnused()) {
            return true;
        }
        if (!mayLook()
                || !clients.isEmpty() && clients.containsKey(run.request(0).clientId())
                || run.writes() > 0 && tier.pressure() == Pressure.DELAY
                || hasColdValues(run)) {
            return false;
        }
        for (int i = 0; i < run.size() && sample.isOpen(); i++) {
            Request request = run.request(i);
            if (isSampled(request)) {
                ValueKeys.find(Commands.TABLE, request.args(runArgs), request.database(), sample);
            }
        }
        return true;
    }

    private boolean hasColdValues(Run run) {
        Keyspace keyspace = group.runner.keyspace();
        if (keyspace.tier().coldKeys() == 0) {
            return false;
        }
        if (run.writes() > 0) {
            Fetch fetch = new Fetch(keyspace);
            for (int i = 0; i < run.size() && fetch.isEmpty(); i++) {
                ValueKeys.find(
                        Commands.TABLE,
                        run.request(i).args(runArgs),
                        run.request(i).database(),
                        fetch);
            }
            return !fetch.isEmpty();
        }
        // Reads that run at once reuse this prefetch. The bytes of a run never change, so it need not be cleared.
        Lookahead lookahead = group.runner.lookahead();
        ReadRunner.addKeys(run, lookahead);
        return lookahead.findsColdValue();
    }

    private void hold(Request request, Args args, Fetch fetch) {
        if (bytes > 0 && bytes + length(args) > Math.min(group.config.waitingMaxBytes(), HeapLimits.WORKING_BYTES)) {
            request.restartTimeout();
            request.notExecuted(new Request.Refusal.Busy("too many requests are waiting for the disk tier"), args);
            return;
        }
        Waiting waiting = new Waiting(request, args.keep(), group.runner.nanos());
        bytes += length(waiting.args);
        clients.computeIfAbsent(request.clientId(), _ -> new ArrayDeque<>(2)).add(waiting);
        waiting.fetched = fetch.isEmpty();
        if (!fetch.isEmpty()) {
            fetch.start(() -> {
                waiting.fetched = true;
                announce();
            });
        }
        setTimer();
    }

    private static int length(Args args) {
        return args.end() - args.start();
    }

    /** Schedules {@link #resume} if requests are waiting. */
    void memoryChanged() {
        if (!clients.isEmpty()) {
            announce();
        }
    }

    /** Thread-safe. */
    private void announce() {
        if (announced.compareAndSet(false, true)) {
            group.loop.execute(() -> {
                announced.set(false);
                resume();
            });
        }
    }

    private void setTimer() {
        if (!timed && !clients.isEmpty()) {
            timed = true;
            var _ = group.loop.schedule(
                    () -> {
                        timed = false;
                        group.background.wake();
                        resume();
                        setTimer();
                    },
                    POLL_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Passes on the requests that need not wait any longer. A closed replica refuses them at their admission. */
    void resume() {
        if (resuming || clients.isEmpty()) {
            return; // A request that was passed on has started a script, which runs the loop.
        }
        resuming = true;
        try {
            for (Long client : List.copyOf(clients.keySet())) {
                resume(client, Objects.requireNonNull(clients.get(client)));
            }
        } finally {
            resuming = false;
        }
    }

    private void resume(Long client, ArrayDeque<Waiting> queue) {
        boolean givesUp = false;
        while (!queue.isEmpty()) {
            Waiting first = queue.getFirst();
            boolean ready = group.isClosed() || first.fetched && !lacksMemory(first.request);
            givesUp |= !ready && group.runner.nanos() - first.sinceNanos > STALLED_WAIT_NANOS && tier.isStalled();
            if (!ready && !givesUp) {
                return;
            }
            queue.removeFirst();
            bytes -= length(first.args);
            if (givesUp) {
                first.request.notExecuted(
                        new Request.Refusal.Busy("the disk of the tier does not respond"), first.args);
            } else {
                group.runner.starts(0); // The wait is not part of the command's time.
                admit.accept(first.request, first.args);
            }
        }
        clients.remove(client);
    }
}
