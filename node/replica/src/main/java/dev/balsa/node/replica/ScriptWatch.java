package dev.balsa.node.replica;

import dev.balsa.node.command.script.RunningScript;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.task.FreeHeap;
import dev.balsa.raft.RaftGroup;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/*
 * Every replica runs a script at its own speed, but SCRIPT KILL must have the same result on all of them. Instructions
 * are therefore counted, and a script that passes a threshold without writing waits for a verdict from the log before
 * its first write:
 *
 *     leader      |-- EVAL --------- KILL? -->| ends, "killed by user"
 *     log          EVAL ................ VERDICT id KILL
 *     follower       |-- EVAL ------------------->| ends
 *
 * Without a kill, the leader logs GO when its own run reaches the first write. If it has failed by then, the next
 * leader does so; the first verdict wins. A script that runs outside the log cannot write, and is killed immediately.
 *
 * Node-specific data reaches a script in the same way: the leader's INFO reply is also written to the log.
 */

/**
 * Supervises a long-running script. The loop keeps serving I/O during the script, other clients get BUSY, and the
 * script can be killed until its first write. Owned by the group's loop, except where noted.
 */
final class ScriptWatch {
    /** After this time the script yields to the loop, which also serves other groups and the links between members. */
    private static final long ALONE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long TURNS_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A replica that has had no leader for this long, and is not a member, was removed from its group. */
    private static final long REMOVED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final String UNKILLABLE = "UNKILLABLE Sorry the script already executed write commands against the"
            + " dataset. You can either wait the script termination or kill the server in a hard way using the SHUTDOWN"
            + " NOSAVE command.";

    private final ScriptNesting nesting;
    private final ScriptSettings settings;
    private final LogClock clock;
    private final SeedSequence seeds;
    private final ApplyQueue applied;
    private final ScriptVerdicts verdicts = new ScriptVerdicts();
    /** The kills of a logged script, which wait for its verdict. */
    private final List<Request> killers = new ArrayList<>();
    /** Requests that arrived during the script, before the busy threshold. */
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    private @Nullable RaftGroup log;
    private @Nullable RunningScript script;
    private volatile boolean busy;
    private volatile boolean snapshotFollows;
    private String self = "";
    private Runnable onStall = () -> {};
    private volatile boolean logged;
    /** Whether a script outside the log ends when it resumes. */
    private boolean killed;

    private boolean closed;
    private long beganNanos;
    private long turnNanos;
    private long proposedNanos;
    private long beganWaitingNanos;
    /** The last time at which the waiting script saw a leader; 0 before it has waited. */
    private long ledNanos;

    /** Compared by identity, because a request object is reused after its reply. */
    private static final class Waiting {
        final Request request;
        final Args args;

        Waiting(Request request, Args args) {
            this.request = request;
            this.args = args;
        }
    }

    /** Thrown when the group is closed during a script. The entry is applied again after the next start. */
    static final class Closed extends Error {
        private static final long serialVersionUID = 1L;

        Closed() {
            super("the group was closed while a script ran", null, false, false);
        }
    }

    /**
     * Thrown when a script waits for a verdict that cannot arrive: a snapshot replaces that part of the log, or the
     * replica was removed from its group.
     */
    static final class Abandoned extends Error {
        private static final long serialVersionUID = 1L;

        Abandoned() {
            super("a script was abandoned, because this replica receives no more of its log", null, false, false);
        }
    }

    ScriptWatch(
            ScriptNesting nesting, ScriptSettings settings, LogClock clock, SeedSequence seeds, ApplyQueue applied) {
        this.nesting = nesting;
        this.settings = settings;
        this.clock = clock;
        this.seeds = seeds;
        this.applied = applied;
    }

    void open(RaftGroup group) {
        log = group;
    }

    void close() {
        closed = true;
    }

    /** Sets whether a snapshot follows the committed entries, so that no further verdict can arrive. Thread-safe. */
    void snapshotFollows(boolean value) {
        snapshotFollows = value;
    }

    /** Sets the Raft address of this replica. */
    void self(String address) {
        self = address;
    }

    /** Sets an action that runs repeatedly once a script has been waiting for verdicts for seconds. */
    void onStall(Runnable action) {
        onStall = action;
    }

    ScriptNesting nesting() {
        return nesting;
    }

    ScriptVerdicts verdicts() {
        return verdicts;
    }

    /** Returns whether clients get BUSY: a script has passed the threshold and no kill is pending. Thread-safe. */
    boolean isBusy() {
        return busy;
    }

    /** As {@link #isBusy}, for a script that runs outside the log, and so on this replica only. Thread-safe. */
    boolean isBusyAlone() {
        return busy && !logged;
    }

    /** Asks Raft, because the group learns of a new role only after the script. */
    boolean leads() {
        return log != null && log.leadership().isLeader();
    }

    /** Returns whether a script is in progress. This can be true only in tasks that run while the script yields. */
    boolean isRunning() {
        return script != null;
    }

    // -- calls from the script ------------------------------------------------------------------------------------

    /** @param fromLog whether all replicas run the script */
    void begins(RunningScript next, boolean fromLog) {
        script = next;
        logged = fromLog;
        beganNanos = 0;
        beganWaitingNanos = 0;
        ledNanos = 0;
        proposedNanos = 0;
    }

    void ended() {
        script = null;
        busy = false;
        killed = false;
        killers.forEach(ScriptWatch::confirm);
        killers.clear();
    }

    private static void confirm(Request kill) {
        RespWriter ok = new RespWriter(16);
        ok.ok();
        kill.reply(ok.array(), 0, ok.length());
    }

    void onProgress(RunningScript running) {
        long now = System.nanoTime();
        if (beganNanos == 0) {
            beganNanos = now;
            turnNanos = now;
        }
        long millis = settings.busyReplyMillis();
        boolean late = millis > 0 && now - beganNanos > TimeUnit.MILLISECONDS.toNanos(millis);
        if (now - beganNanos > ALONE_NANOS && now - turnNanos > TURNS_NANOS) {
            busy = late && killers.isEmpty() && !killed;
            while (busy && !waiting.isEmpty()) {
                refuse(running, waiting.remove().request);
            }
            turn();
        }
        if (closed) {
            throw new Closed();
        }
        endIfAsked(running);
    }

    private void turn() {
        nesting.yieldToLoop();
        turnNanos = System.nanoTime();
    }

    private void endIfAsked(RunningScript running) {
        boolean asked = !killers.isEmpty();
        if (asked && running.wrote()) {
            killers.forEach(request -> Refusals.error(request, UNKILLABLE));
            killers.clear();
        } else if (killed || logged && Boolean.FALSE.equals(verdicts.on(running.id()))) {
            ScriptVerdicts.endUnless(false);
        } else if (asked && running.used() >= ScriptVerdicts.UNASKED_INSTRUCTIONS) {
            propose(running, false);
        }
    }

    /** Called before the script's first write. */
    void willWrite(RunningScript running) {
        if (!logged || !running.supports(Feature.REDIS_7_2) || running.used() < ScriptVerdicts.UNASKED_INSTRUCTIONS) {
            return;
        }
        while (verdicts.on(running.id()) == null) {
            propose(running, killers.isEmpty());
            awaitVerdict(running, ScriptVerdicts.MAY_WRITE);
        }
        endIfAsked(running);
    }

    /** Waits for a moment, and lets the loop run. */
    private void awaitVerdict(RunningScript running, long call) {
        // The flag is read first, because it is set after the last verdict has been recorded.
        if ((snapshotFollows || isRemoved()) && verdicts.answer(running.id(), call) == null) {
            throw new Abandoned();
        }
        long now = System.nanoTime();
        beganWaitingNanos = beganWaitingNanos == 0 ? now : beganWaitingNanos;
        if (now - beganWaitingNanos > STALLED_NANOS) {
            onStall.run();
        }
        // The verdict follows the entries that were in flight, which may not fit into the queue.
        applied.exceedLimit();
        verdicts.await(running.id(), call, 1);
        turn();
        if (closed) {
            throw new Closed();
        }
    }

    private boolean isRemoved() {
        long now = System.nanoTime();
        if (log == null || log.leadership().leader() != null || ledNanos == 0) {
            ledNanos = now;
        }
        return log != null && now - ledNanos > REMOVED_NANOS && !log.peers().contains(self);
    }

    /**
     * Answers a script's query about the node. A replicated script gets the leader's answer from the log.
     *
     * @param call the number of the call within the script
     * @param own supplies this node's answer
     */
    byte[] answer(RunningScript running, long call, Supplier<byte[]> own) {
        if (!logged || running.mayDiverge()) {
            return own.get();
        }
        proposedNanos = 0;
        byte[] reported = verdicts.answer(running.id(), call);
        while (reported == null) {
            propose(() -> ScriptVerdicts.answer(running.id(), call, own.get(), clock.passedMillis(), seeds.next()));
            awaitVerdict(running, call);
            reported = verdicts.answer(running.id(), call);
        }
        proposedNanos = 0;
        return reported;
    }

    /** Returns whether memory request number {@code times} of a script is granted. The leader's free heap decides. */
    boolean mayGrow(RunningScript running, long times, long bytes) {
        return ScriptVerdicts.isGo(answer(running, -times, () -> ScriptVerdicts.word(FreeHeap.has(bytes))));
    }

    private void propose(RunningScript running, boolean mayWrite) {
        propose(() -> ScriptVerdicts.entry(running.id(), mayWrite, clock.passedMillis(), seeds.next()));
    }

    /** Proposes a verdict if this replica is the leader, and repeats it once a second in case it was lost. */
    private void propose(Supplier<ByteBuffer> verdict) {
        RaftGroup group = log;
        long now = System.nanoTime();
        if (group != null && leads() && (proposedNanos == 0 || now - proposedNanos > RETRY_NANOS)) {
            proposedNanos = now;
            group.propose(verdict.get(), _ -> {});
        }
    }

    // -- requests from other clients ------------------------------------------------------------------------------

    /** Returns whether no script is running, and no request is deferred. */
    boolean isIdle() {
        return script == null && waiting.isEmpty();
    }

    /** Intercepts a request that arrives during a script. A deferred request is passed to {@code later} afterwards. */
    boolean tryIntercept(Request request, Args args, BiConsumer<Request, Args> later) {
        RunningScript running = script;
        if (running == null) {
            return false;
        }
        String name = request.spec().name();
        boolean function = running.isFunction();
        if (function && name.equals("function|stats")) {
            replyWithStatus(running, request);
        } else if (name.equals(function ? "function|kill" : "script|kill")) {
            end(running, request);
        } else if (busy) {
            refuse(running, request);
        } else {
            defer(request, args, later);
        }
        return true;
    }

    /** Defers a request that arrives after a script, while earlier ones of its connection may still be deferred. */
    boolean tryDeferBehindOthers(Request request, Args args, BiConsumer<Request, Args> later) {
        boolean defers = !waiting.isEmpty() && script == null && request.isPipelined();
        if (defers) {
            defer(request, args, later);
        }
        return defers;
    }

    private void defer(Request request, Args args, BiConsumer<Request, Args> later) {
        Waiting one = new Waiting(request, args.keep());
        waiting.add(one);
        applied.execute(() -> {
            // Otherwise it has been rejected, along with all earlier ones.
            if (waiting.peek() == one) {
                later.accept(request, waiting.remove().args);
            }
        });
    }

    private static void refuse(RunningScript running, Request request) {
        Refusals.error(
                request,
                "BUSY Redis is busy running a script. You can only call "
                        + (running.isFunction() ? "FUNCTION" : "SCRIPT") + " KILL or SHUTDOWN NOSAVE.");
    }

    private void end(RunningScript running, Request request) {
        if (running.wrote() || logged && !running.supports(Feature.REDIS_7_2)) {
            Refusals.error(request, UNKILLABLE);
            return;
        }
        busy = false;
        if (logged) {
            killers.add(request);
        } else {
            killed = true;
            confirm(request);
        }
    }

    private void replyWithStatus(RunningScript running, Request request) {
        RespWriter reply = new RespWriter(256).protocol(request.protocol());
        reply.map(2);
        reply.bulk("running_script");
        reply.map(3);
        reply.entry("name", running.name());
        reply.bulk("command");
        List<byte[]> words = running.words();
        reply.array(words.size());
        words.forEach(reply::bulk);
        reply.entry("duration_ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos));
        reply.bulk("engines");
        reply.map(0);
        request.reply(reply.array(), 0, reply.length());
    }
}
