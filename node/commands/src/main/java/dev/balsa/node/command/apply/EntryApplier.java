package dev.balsa.node.command.apply;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandParts;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.command.call.Execution;
import dev.balsa.node.command.call.ReadyKeys;
import dev.balsa.node.command.call.SessionTracker;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.MemoryAccount;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.ScriptLimits;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.nio.ByteBuffer;

/**
 * The transition function of the replicated state machine (Schneider, "Implementing Fault-Tolerant Services Using the
 * State Machine Approach", 1990). Leaders, followers and offline exports all use this one loop.
 *
 * <p>The new state depends only on the old state, the entry and its term: time and randomness come from the entry's
 * header. Whatever differs between replicas, such as clients, clocks and statistics, belongs to the {@link
 * OutcomeSink}.
 */
public final class EntryApplier {
    private static final String READ_ONLY = "READONLY You can't write against a read only replica.";
    /** The increment of SplitMix64, which separates the seeds of an entry's commands. */
    private static final long SEED_STEP = 0x9E3779B97F4A7C15L;

    private final ReplicaState state;
    private final Keyspace keyspace;
    private final Scripting scripting;
    private final EntryReader entry = new EntryReader();
    private final MemoryAccount account = new MemoryAccount(
            () -> entry.budget().dataBytes(), () -> entry.budget().heapBytes());
    private final Args args;
    private final RespWriter reply;
    private final Call call;
    private final SessionTracker sessions;
    private final ReadyKeys readyKeys;
    private final Lookahead lookahead;
    private long logMillis;
    private long writes;

    /**
     * @param call executes the commands against its state, with a {@link Scripting} as its context
     * @param logMillis the log time of that state
     * @param waiters receives the replies of blocked commands
     */
    public EntryApplier(Call call, Scripting scripting, long logMillis, ReadyKeys.Listener waiters) {
        this.call = call;
        this.scripting = scripting;
        this.logMillis = logMillis;
        state = call.state();
        keyspace = call.keyspace();
        lookahead = new Lookahead(keyspace);
        args = call.args();
        reply = call.reply();
        sessions = new SessionTracker(state, waiters);
        readyKeys = new ReadyKeys(state, state.waiters(), sessions, scripting);
    }

    /** Returns the time of the newest entry, in milliseconds since 1970. */
    public long logMillis() {
        return logMillis;
    }

    public Lookahead lookahead() {
        return lookahead;
    }

    /** Returns how many commands have changed the state. */
    public long writes() {
        return writes;
    }

    /** Advances the state to the time and the term of a committed entry. Reads may run before {@link #apply}. */
    public void begin(long term, ByteBuffer data) {
        entry.wrap(data);
        keyspace.account(account.reset());
        logMillis = Math.max(logMillis, entry.leaderMillis());
        state.branches().postponeExpiry(keyspace, logMillis);
        keyspace.time(logMillis, logMillis);
        state.raiseVersion(entry.version());
        state.longCommand().beginEntry(term);
        readyKeys.beginEntry(term);
    }

    /** Executes the commands of the entry that was begun. */
    public void apply(OutcomeSink sink) {
        // Not done in begin, because a read that runs in between selects the newest semantics.
        // Below version 3, each entry runs at the version that it states, even after an entry with a higher one.
        scripting.version(state.version().isBelow(ClusterVersion.V3) ? entry.version() : state.version());
        int prefetched = Lookahead.pays(keyspace, entry.count()) ? 0 : Integer.MAX_VALUE;
        for (long seed = entry.seed(); ; seed += SEED_STEP) {
            sink.advance(seed);
            if (prefetched == 0) {
                prefetched = lookahead.prefetch(entry, scripting.commands());
            }
            prefetched--;
            if (!entry.next(args)) {
                break;
            }
            keyspace.account(account); // A read has its own.
            if (admit(sink)) {
                applyCommand(seed, sink);
                serveWaiters(seed);
                sink.unblocked(seed);
            }
        }
        lookahead.clear();
        rewindIfRequested();
        if (entry.hasParts()) {
            // Releases the bytes of a long command.
            call.releaseLargeBuffers();
            args.reset(new byte[0]);
        }
    }

    private void rewindIfRequested() {
        long millis = state.rewinds().takeRequest();
        if (millis > 0 && millis < logMillis) {
            // The removal of expired keys is no command, and the work that is left of it differs between replicas.
            keyspace.changes(null);
            keyspace.withoutBudget(() -> state.rewind(logMillis, millis));
            logMillis = millis;
        }
    }

    private boolean admit(OutcomeSink sink) {
        if (entry.hasParts() && !CommandParts.take(state.longCommand(), args)) {
            sink.skipped(OutcomeSink.Skip.INCOMPLETE, args);
            return false;
        }
        int slot = CommandSlots.barred(Commands.TABLE, args, state, entry.slotsVersion());
        if (slot != CommandSlots.HERE) {
            sink.slotUnavailable(slot, args);
            return false;
        }
        if (!sessions.begins(entry)) {
            sink.skipped(OutcomeSink.Skip.SESSION_ENDED, args);
            return false;
        }
        return true;
    }

    private void applyCommand(long seed, OutcomeSink sink) {
        reply.protocol(sessions.protocol()).reset();
        sink.executing(call, entry.database());
        call.next(entry.database(), seed);
        if (sink.isQuarantined(args)) {
            reply.error("ERR an operator has skipped this command, because it stopped the nodes");
        } else {
            execute(entry.waits() ? call.mayWait(state.waiters()) : call);
        }
        Waiters.BlockRequest request = call.blockRequest();
        if (request == null) {
            sessions.ran(reply);
            sink.executed(call);
        } else {
            state.waiters().forgetTouched();
            long waiter = state.waiters().add(call.databaseIndex(), request);
            sessions.waits(waiter);
            sink.blocked(call, waiter);
        }
    }

    private void serveWaiters(long seed) {
        long changes = keyspace.changeCount();
        readyKeys.serve(seed);
        writes += keyspace.changeCount() != changes ? 1 : 0;
    }

    /** Looks up and runs the command of a prepared call. Reads, which are not in the log, also use this method. */
    public void execute(Call on) {
        Command command = scripting.commands().find(on.args());
        if (command == null) {
            on.reply().error("ERR unknown command '" + on.args().text(0) + "'");
        } else if (command.spec().name().equals("config|set")) {
            applySettings(on.args());
        } else if (state.source().isFollowed() && changesData(command.spec())) {
            on.reply().error(READ_ONLY);
        } else {
            long changes = keyspace.changeCount();
            Execution.run(command, on);
            // A write without keys may have emptied databases or loaded functions.
            boolean keyless =
                    command.spec().isWrite() && command.spec().keySpecs().isEmpty();
            writes += keyless || keyspace.changeCount() != changes ? 1 : 0;
        }
    }

    /** Returns whether the command is a client's write, which a group rejects while it replicates a Redis server. */
    public static boolean changesData(CommandSpec spec) {
        boolean internal = InternalCommand.isInternal(spec.name());
        return spec.isWrite() && (!internal || InternalCommand.isExec(spec.name()) || isScriptWrite(spec));
    }

    /** Returns whether the command runs a script or a function that may write. */
    public static boolean isScriptWrite(CommandSpec spec) {
        return spec.has(CommandFlag.MAY_REPLICATE) && spec.has(CommandFlag.MOVABLEKEYS);
    }

    /** In the log, CONFIG SET carries the limits of encodings and scripts, which affect the state. */
    private void applySettings(Args settings) {
        try {
            EncodingLimits encodings = keyspace.limits();
            ScriptLimits scripts = state.scripts().limits();
            for (int i = 2; i + 1 < settings.count(); i += 2) {
                long value = Long.parseLong(settings.text(i + 1));
                encodings = encodings.with(settings.text(i), (int) value);
                scripts = scripts.with(settings.text(i), value);
            }
            keyspace.limits(encodings);
            state.scripts().limits(scripts);
        } catch (RuntimeException malformed) {
            keyspace.listener().failed("config|set", malformed);
        }
    }
}
