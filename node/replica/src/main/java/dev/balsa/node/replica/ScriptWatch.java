package dev.balsa.node.replica;

import dev.balsa.node.command.script.RunningScript;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.task.FreeHeap;
import dev.balsa.raft.RaftGroup;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/*
 * Every replica runs a script, each at its own speed. So that SCRIPT KILL leaves the same everywhere, a script that has
 * used so many instructions, which are counted, and has not written by then asks before it does, and the log answers:
 *
 *     leader      |-- EVAL --------- KILL? -->| ends, "killed by user"
 *     log          EVAL ................ VERDICT id KILL
 *     follower       |-- EVAL ------------------->| ends
 *
 * Without a kill the leader says GO when its own run arrives at the first write. If it is gone by then, the next leader
 * does; the first word counts. What runs beside the log, and so cannot write, is ended at once.
 *
 * In the same way a script gets to know what differs from node to node: the leader's INFO stands in the log, too.
 */

/**
 * A script that runs for long: the loop goes on reading and answering in the middle of it, others hear BUSY, and it can
 * be ended as long as it has written nothing. Owned by the group's loop, but for {@link #isBusy}.
 */
final class ScriptWatch {
    /** After that the loop goes on beside the script: other groups, and the links between members, are on it, too. */
    private static final long ALONE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long TURNS_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long WORD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String UNKILLABLE = "UNKILLABLE Sorry the script already executed write commands against the"
            + " dataset. You can either wait the script termination or kill the server in a hard way using the SHUTDOWN"
            + " NOSAVE command.";

    private final EventLoop loop;
    private final ScriptSettings settings;
    private final LogClock clock;
    private final SeedSequence seeds;
    private final ApplyQueue applied;
    private final ScriptVerdicts verdicts = new ScriptVerdicts();
    private final List<Request> killers = new ArrayList<>();
    /** Those that came before the script had run for long. */
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private @Nullable RaftGroup log;
    private @Nullable RunningScript script;
    private volatile boolean busy;
    private boolean logged;
    private boolean closed;
    private long beganNanos;
    private long turnNanos;
    private long saidNanos;

    /** Known by its identity: a request that was answered is used again. */
    private static final class Waiting {
        final Request request;
        final Args args;

        Waiting(Request request, Args args) {
            this.request = request;
            this.args = args;
        }
    }

    /** The group was closed while a script ran: it is applied again after the next start. */
    static final class Closed extends Error {
        private static final long serialVersionUID = 1L;

        Closed() {
            super("the group was closed while a script ran", null, false, false);
        }
    }

    ScriptWatch(EventLoop loop, ScriptSettings settings, LogClock clock, SeedSequence seeds, ApplyQueue applied) {
        this.loop = loop;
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

    ScriptVerdicts verdicts() {
        return verdicts;
    }

    /** Whether others hear BUSY: a script has run for long, and nobody has asked for its end. From any thread. */
    boolean isBusy() {
        return busy;
    }

    /** Whether the group's state is in the middle of a script: only possible in tasks that run meanwhile. */
    boolean isRunning() {
        return script != null;
    }

    // -- the script's side ----------------------------------------------------------------------------------------

    /** @param fromLog whether all replicas run it */
    void begins(RunningScript next, boolean fromLog) {
        script = next;
        logged = fromLog;
        beganNanos = 0;
        saidNanos = 0;
    }

    void ended() {
        script = null;
        busy = false;
        RespWriter ok = new RespWriter(16);
        ok.ok();
        killers.forEach(request -> request.reply(ok.array(), 0, ok.length()));
        killers.clear();
    }

    void goesOn(RunningScript running) {
        long now = System.nanoTime();
        if (beganNanos == 0) {
            beganNanos = now;
        }
        long millis = settings.busyReplyMillis();
        boolean late = millis > 0 && now - beganNanos > TimeUnit.MILLISECONDS.toNanos(millis);
        if (now - beganNanos > ALONE_NANOS && now - turnNanos > TURNS_NANOS) {
            busy = late && killers.isEmpty();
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
        LoopTurn.take(loop);
        turnNanos = System.nanoTime();
    }

    private void endIfAsked(RunningScript running) {
        boolean asked = !killers.isEmpty();
        if (asked && running.wrote()) {
            killers.forEach(request -> Refusals.error(request, UNKILLABLE));
            killers.clear();
        } else if (!logged && asked || logged && Boolean.FALSE.equals(verdicts.on(running.id()))) {
            ScriptVerdicts.endUnless(false);
        } else if (asked && running.used() >= ScriptVerdicts.UNASKED_INSTRUCTIONS) {
            say(running, false);
        }
    }

    /** It is about to write for the first time. */
    void willWrite(RunningScript running) {
        if (!logged || !running.isAs72() || running.used() < ScriptVerdicts.UNASKED_INSTRUCTIONS) {
            return;
        }
        while (verdicts.on(running.id()) == null) {
            say(running, killers.isEmpty());
            verdicts.await(running.id(), ScriptVerdicts.MAY_WRITE, 1);
            turn();
            if (closed) {
                throw new Closed();
            }
        }
        endIfAsked(running);
    }

    /**
     * What it is told that asks about the node: what all replicas run gets the leader's answer, from the log.
     *
     * @param call tells the calls of the script apart
     * @param own gives this node's answer
     */
    byte[] answer(RunningScript running, long call, Supplier<byte[]> own) {
        if (!logged) {
            return own.get();
        }
        saidNanos = 0;
        byte[] told = verdicts.answer(running.id(), call);
        while (told == null) {
            say(() -> ScriptVerdicts.answer(running.id(), call, own.get(), clock.nowMillis(), seeds.next()));
            verdicts.await(running.id(), call, 1);
            turn();
            if (closed) {
                throw new Closed();
            }
            told = verdicts.answer(running.id(), call);
        }
        saidNanos = 0;
        return told;
    }

    /** Whether a script that has asked for memory so many times gets so many bytes more: the leader's heap says it. */
    boolean mayGrow(RunningScript running, long times, long bytes) {
        return ScriptVerdicts.isGo(
                answer(running, -times, () -> ScriptVerdicts.word(FreeHeap.has(bytes))));
    }

    private void say(RunningScript running, boolean mayWrite) {
        say(() -> ScriptVerdicts.entry(running.id(), mayWrite, clock.nowMillis(), seeds.next()));
    }

    /** If this replica leads, it says a word on the script in the log; again if that has got lost. */
    private void say(Supplier<ByteBuffer> word) {
        RaftGroup group = log;
        long now = System.nanoTime();
        if (group != null && group.leadership().isLeader() && (saidNanos == 0 || now - saidNanos > WORD_NANOS)) {
            saidNanos = now;
            group.propose(word.get(), _ -> {});
        }
    }

    // -- the others' side -----------------------------------------------------------------------------------------

    /**
     * Whether a request has come in the middle of a script, and is dealt with; {@code later} takes it when that is
     * over.
     */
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
            Waiting one = new Waiting(request, args.keep());
            waiting.add(one);
            applied.execute(() -> {
                // Else it has been refused, and so have all before it.
                if (waiting.peek() == one) {
                    later.accept(request, waiting.remove().args);
                }
            });
        }
        return true;
    }

    private static void refuse(RunningScript running, Request request) {
        Refusals.error(request, "BUSY Redis is busy running a script. You can only call "
                + (running.isFunction() ? "FUNCTION" : "SCRIPT") + " KILL or SHUTDOWN NOSAVE.");
    }

    private void end(RunningScript running, Request request) {
        if (running.wrote() || logged && !running.isAs72()) {
            Refusals.error(request, UNKILLABLE);
        } else {
            killers.add(request);
            busy = false;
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
