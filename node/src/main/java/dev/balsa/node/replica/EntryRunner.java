package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandParts;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.command.call.Execution;
import dev.balsa.node.command.call.ReadyKeys;
import dev.balsa.node.command.call.SessionTracker;
import dev.balsa.node.command.call.SlicedReply;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.KeyEventSink;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Waiters;
import dev.balsa.node.engine.memory.OutOfSpaceException;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands against a keyspace: those of committed entries, on every replica alike, and reads. The leader decodes
 * the entry's bytes like everybody else, so what it answers is what all replicas did. Owned by the group's loop.
 */
public final class EntryRunner {
    /** A reply that nobody reads needs no memory: it may be that of a transaction, and longer than there is heap. */
    static final int UNREAD_MAX_BYTES = 1 << 20;
    /** Beyond that the heap cannot hold it: an array that grows stands beside the one before. */
    static final long READ_MAX_BYTES = Runtime.getRuntime().maxMemory() / 3;

    private final CommandObserver observer;
    private final LongSupplier nanos;
    private final LongReplies longReplies;
    final GroupTimes times = new GroupTimes();
    private final EntryReader entry = new EntryReader();
    private final Args args = new Args();
    private final RespWriter reply = new RespWriter(16 * 1024);
    private final WaitingRequests waitingRequests = new WaitingRequests(this::answered);
    private final WaitingRequests waitingReads = new WaitingRequests(this::answered);
    private SessionTracker numbered;
    private final ScriptReach reach;
    private final Scripting scripting;
    private Keyspace keyspace;
    private Call call;
    private ReadyKeys ready;
    private ReadyKeys readyForReads;
    /** For arguments of others, which are nearly always the same object: those the front decodes into. */
    private @Nullable Call guest;
    private Consumer<Request> onWaiting = request -> {};
    private long logMillis;
    private long appliedIndex;
    private long appliedWrites;
    private final Removals removals = new Removals();
    private @Nullable ApplyListener applyListener;
    private KeyChanges.@Nullable Listener follower;
    /** When the command in execution began, or the last one ended. */
    private long startNanos;
    private long hits;
    private long misses;
    private KeyEventSink events = KeyEventSink.NONE;
    private boolean answers;

    /** For a group that has all slots. */
    public EntryRunner(Keyspace keyspace, LongReplies longReplies, CommandObserver observer, LongSupplier nanos) {
        this(keyspace, longReplies, observer, nanos, new ScriptReach(List.of(new SlotRange(0, Slots.COUNT - 1))));
    }

    /**
     * @param longReplies finishes replies that are too long for one turn
     * @param nanos a running clock, only for measuring
     */
    EntryRunner(Keyspace keyspace, LongReplies longReplies, CommandObserver observer, LongSupplier nanos,
            ScriptReach reach) {
        this.longReplies = longReplies;
        this.keyspace = keyspace;
        this.reach = reach;
        reach.slots(keyspace.slots());
        this.scripting = new Scripting(Commands.TABLE, reach);
        this.call = new Call(keyspace, args, reply, scripting);
        this.numbered = new SessionTracker(keyspace, waitingRequests);
        this.ready = new ReadyKeys(keyspace, keyspace.waiters(), numbered, scripting);
        this.readyForReads = new ReadyKeys(keyspace, keyspace.readers(), waitingReads, scripting);
        this.observer = observer;
        this.nanos = nanos;
        keyspace.listener(removals);
        startNanos = nanos.getAsLong();
    }

    /** Who hears what happens to keys. */
    void events(KeyEventSink sink) {
        events = sink;
        removals.events(sink);
    }

    void watch(ScriptWatch scripts) {
        reach.watch(scripts);
    }

    /** Whether this replica leads: of all replicas, one tells the events. */
    void answers(boolean value) {
        boolean led = answers;
        answers = value;
        removals.answers(value);
        if ((led || value) && events.changesWanted()) {
            events.leaderChanged();
        }
    }

    /**
     * Has changes noted, or not.
     *
     * @param named whether the events are to be named
     * @param tracked whether those who keep copies of values are to hear of them
     */
    private void note(boolean named, boolean tracked) {
        if (named || tracked || follower != null) {
            keyspace.changes(new KeyChanges(events, named, tracked, follower));
        }
    }

    /** Who follows from now on what becomes of the data; null: nobody. Between two entries. */
    void applyListener(@Nullable ApplyListener by) {
        applyListener = by;
        removals.applyListener(by);
        scripting.recorder(by);
    }

    /** Who hears which keys entries change; null: nobody. Hears that all have when the state is replaced. */
    public void follower(KeyChanges.@Nullable Listener by) {
        follower = by;
    }

    /** How many functions there are. */
    long functions() {
        return scripting.functionCount(keyspace.scripts());
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    LongReplies longReplies() {
        return longReplies;
    }

    /** Time of the newest entry applied, milliseconds since 1970. */
    public long logMillis() {
        return logMillis;
    }

    public long appliedIndex() {
        return appliedIndex;
    }

    /** Commands of entries that have changed something since the process began. */
    public long appliedWrites() {
        return appliedWrites;
    }

    /** What happened without a client's command. */
    public Removals removals() {
        return removals;
    }

    /** Reads that found their key, since the process began. */
    public long hits() {
        return hits;
    }

    /** Reads that did not. */
    public long misses() {
        return misses;
    }

    void resetCounts() {
        removals.resetCounts();
        hits = 0;
        misses = 0;
    }

    /** Goes on with the state of a snapshot. What became of those who wait is in entries that are not applied. */
    public void restore(Keyspace restored, long index, long time) {
        longReplies.finish();
        keyspace = restored;
        call = new Call(restored, args, reply, scripting);
        guest = null;
        waitingRequests.giveUp("the state was replaced by that of a snapshot");
        waitingReads.giveUp("the state was replaced by that of a snapshot");
        numbered = new SessionTracker(restored, waitingRequests);
        ready = new ReadyKeys(restored, restored.waiters(), numbered, scripting);
        readyForReads = new ReadyKeys(restored, restored.readers(), waitingReads, scripting);
        appliedIndex = index;
        logMillis = time;
        restored.time(time, time);
        restored.listener(removals);
        reach.slots(restored.slots());
        restored.slots().publish();
        if (follower != null) {
            follower.allChanged();
        }
        if (applyListener != null) {
            applyListener.replaced();
        }
    }

    /** Takes up a committed entry: log time moves to its time. {@link #apply(long, Batch)} follows. */
    void beginEntry(long term, ByteBuffer data) {
        entry.wrap(data);
        logMillis = Math.max(logMillis, entry.leaderMillis());
        keyspace.time(logMillis, logMillis);
        scripting.beginEntry(entry, keyspace.scripts());
        keyspace.longCommand().beginEntry(term);
        ready.beginEntry(term);
    }

    /** Applies the entry taken up, for the requests that wait for its replies, on the leader that proposed it. */
    void apply(long index, Batch batch) {
        // Reads that ran ahead of the entry have selected the newest semantics.
        scripting.beginEntry(entry, keyspace.scripts());
        boolean tracked = tracked();
        note(events.wanted(), tracked);
        applyFor(batch);
        endOfEntry(tracked);
        appliedIndex = index;
    }

    /** Applies an entry that nobody here waits for. */
    public void apply(long index, long term, ByteBuffer data) {
        beginEntry(term, data);
        boolean tracked = tracked();
        note(false, tracked);
        applyWithoutReplies();
        endOfEntry(tracked);
        appliedIndex = index;
    }

    /** Whether those who keep copies of values are to hear of changes from this replica. */
    private boolean tracked() {
        return answers && events.changesWanted();
    }

    private void endOfEntry(boolean tracked) {
        keyspace.changes(null);
        if (entry.hasParts()) {
            args.reset(new byte[0]); // a long command's bytes are not kept until the next one
        }
        if (applyListener != null) {
            applyListener.entryEnds(keyspace);
        }
        if (tracked) {
            // Ahead of the replies, which leave at the end of the turn.
            events.send();
        }
    }

    /** Those who keep copies of values hear what has changed, before anybody is told that it is done. */
    private void publishChanges(@Nullable Request request) {
        KeyChanges noted = keyspace.changes();
        if (noted != null && noted.publish(request == null ? 0 : request.origin())
                && request != null && !request.loop().inEventLoop()) {
            // Another loop may send the reply before this turn ends.
            events.send();
        }
    }

    private void applyWithoutReplies() {
        reply.limit(UNREAD_MAX_BYTES);
        reach.answers(null, true);
        call.touches(true);
        for (int k = 0; entry.next(args); k++) {
            boolean whole = !entry.hasParts() || CommandParts.take(keyspace.longCommand(), args);
            if (!whole || !numbered.begins(entry)
                    || CommandSlots.barred(Commands.TABLE, args, keyspace, entry.slotsVersion()) != CommandSlots.HERE) {
                continue;
            }
            reply.protocol(numbered.protocol()).reset();
            long seed = SeedSequence.ofCommand(entry.seed(), k);
            run(call, entry.database(), seed, entry.waits(), false);
            if (call.blockRequest() != null) {
                var _ = keepWaiting(call);
            } else {
                numbered.ran(reply);
            }
            publishChanges(null);
            serve(seed);
        }
    }

    /** A command has run: those who wait for what it did are served. */
    private void serve(long seed) {
        boolean mayTake = !keyspace.waiters().isEmpty() || !keyspace.readers().isEmpty();
        if (mayTake) {
            starts(0);
        }
        long changes = keyspace.changeCount();
        serve(ready, seed);
        appliedWrites += keyspace.changeCount() != changes ? 1 : 0;
        serve(readyForReads, seed);
        publishChanges(null);
        if (mayTake) {
            starts(0);
        }
    }

    private void serve(ReadyKeys those, long seed) {
        try {
            those.serve(seed);
        } catch (OutOfSpaceException own) {
            throw own;
        } catch (RuntimeException bug) {
            keyspace.listener().failed("of one who waits", bug);
        }
    }

    /** The command waits from now on; returns its id. */
    private long keepWaiting(Call on) {
        Waiters waiters = keyspace.waiters();
        waiters.forgetTouched();
        long id = waiters.add(on.databaseIndex(), Objects.requireNonNull(on.blockRequest()));
        numbered.waits(id);
        return id;
    }

    private void applyFor(Batch batch) {
        reply.limit(READ_MAX_BYTES);
        starts(0);
        int readAt = 0;
        int command = 0;
        for (int i = 0; i < batch.size(); i++) {
            Request request = batch.request(i);
            int database = request.database();
            if (batch.isRead(i)) {
                readAt = batch.readFrom(readAt, i, args);
            } else if (entry.next(args)) {
                database = entry.database();
            } else {
                throw new IllegalStateException("the entry has fewer commands than its batch");
            }
            boolean read = batch.isRead(i);
            if (!read && entry.hasParts() && !CommandParts.take(keyspace.longCommand(), args)) {
                command++;
                request.notExecuted(new Request.Refusal.Busy("the leader changed meanwhile"), batch.asked(i, args));
                continue;
            }
            int looked = read ? 0 : entry.slotsVersion();
            if (Refusals.rejectIfNotOwned(request, args, batch.asked(i, args), keyspace, looked)
                    || !numbered.begins(read ? null : entry) && Refusals.hasEnded(request, batch.asked(i, args))) {
                command += read ? 0 : 1;
                continue;
            }
            long seed = SeedSequence.ofCommand(entry.seed(), read ? command : command++);
            runFor(request, database, seed, read, read && request.takesParts());
            if (!read) {
                serve(seed);
            }
        }
    }

    /** Sets the time for reads: {@code nowMillis} is the leader's clock, on a follower the log time. */
    void beginReads(long nowMillis) {
        keyspace.time(logMillis, Math.max(logMillis, nowMillis));
    }

    /**
     * A command begins now, unless one has ended since. The end of one is the beginning of the next: reading the clock
     * costs a tenth of a short command.
     *
     * @param readNanos the clock, if it was read just now, else 0
     */
    long starts(long readNanos) {
        long now = readNanos == 0 ? nanos.getAsLong() : readNanos;
        if (now - startNanos > 0) {
            startNanos = now;
        }
        return startNanos;
    }

    /** Its running clock. */
    long nanos() {
        return nanos.getAsLong();
    }

    /** Whether a command that is no read by its name only reads now: FCALL of a function that says so. */
    boolean onlyReads(CommandSpec spec, Args words) {
        if (!ScriptReach.runs(spec)) {
            return false;
        }
        int at = words.is(0, "BALSA") && words.is(1, "AS") ? 4 : 0;
        return words.count() > at + 1 && words.is(at, "FCALL")
                && scripting.onlyReads(keyspace.scripts(), words.text(at + 1));
    }

    /** Where the next read is to be decoded into. */
    Args args() {
        return args;
    }

    /**
     * Runs the read in {@link #args} that {@link #starts}, unless it meets a key that is due by the clock but not by
     * the log: then false, and nothing was answered.
     */
    boolean read(Request request, Args readArgs, long seed) {
        if (request.spec().isWrite() && !onlyReads(request.spec(), readArgs)) {
            request.notExecuted(new Request.Refusal.Busy("the function was loaded anew"), readArgs);
            return true;
        }
        if (Refusals.rejectIfNotOwned(request, readArgs, readArgs, keyspace, 0)) {
            return true;
        }
        reply.reset();
        scripting.beginRead();
        reply.protocol(request.protocol()).limit(READ_MAX_BYTES);
        Call on = with(readArgs);
        reach.answers(request, false);
        on.touches(!request.leavesNoTrace());
        note(answers && events.missesWanted(), false);
        long found = on.found();
        long missed = on.missed();
        run(on, request.database(), seed, true, request.takesParts());
        keyspace.changes(null);
        if (keyspace.sawDue() && !keyspace.source().isFollowed()) {
            discard(on.takeRest());
            return false;
        }
        if (on.blockRequest() != null) {
            await(request, on);
        } else {
            hits += on.found() - found;
            misses += on.missed() - missed;
            answer(request, on);
        }
        return true;
    }

    // -- those who wait -------------------------------------------------------------------------------------------

    /** Hears of each request that begins to wait. */
    void onWaiting(Consumer<Request> listener) {
        onWaiting = listener;
    }

    /** The request is answered later. */
    private void await(Request request, Call on) {
        long now = nanos.getAsLong();
        var waiting = new WaitingRequests.Waiting(request, on.args().keep(), now - startNanos);
        startNanos = now;
        if (request.spec().isWrite()) {
            waitingRequests.add(keepWaiting(on), waiting);
        } else {
            awaitRead(waiting, on);
        }
        onWaiting.accept(request);
    }

    private void awaitRead(WaitingRequests.Waiting waiting, Call on) {
        Waiters.BlockRequest wish = Objects.requireNonNull(on.blockRequest());
        long deadline = wish.deadlineMillis() == 0 ? 0 : wish.deadlineMillis() - keyspace.nowMillis() + clockMillis();
        Waiters.BlockRequest here =
                new Waiters.BlockRequest(wish.kind(), wish.group(), wish.keys(), deadline, wish.command());
        waitingReads.add(keyspace.readers().add(on.databaseIndex(), here), waiting);
    }

    /** As in Redis, a command that has waited took the time of its two attempts, and ran once. */
    private void answered(WaitingRequests.Waiting waiting, boolean served) {
        long now = nanos.getAsLong();
        observer.ran(waiting.request(), waiting.words(), waiting.nanos() + (served ? now - startNanos : 0));
        startNanos = now;
    }

    /** Requests of this process whose commands wait in the log's state. */
    WaitingRequests waitingRequests() {
        return waitingRequests;
    }

    /** How many commands wait, those of clients elsewhere included. */
    int waiting() {
        return keyspace.waiters().size() + keyspace.readers().size();
    }

    /** Ends a read that waits; false if it does not. */
    boolean endRead(Request request, Waiters.End how) {
        Long id = waitingReads.id(request);
        boolean waits = id != null && keyspace.readers().end(id, how);
        readyForReads.replyToEnded();
        return waits;
    }

    /** Ends all reads that wait: this replica leads no longer. */
    void endReads() {
        keyspace.readers().endAll(Waiters.End.TERM);
        readyForReads.replyToEnded();
    }

    /** Ends the reads whose time is over; returns in how many milliseconds the next one's is, Long.MAX_VALUE = none. */
    long endDueReads() {
        keyspace.readers().endDue(clockMillis());
        readyForReads.replyToEnded();
        long next = keyspace.readers().nextDeadlineMillis();
        return next == Long.MAX_VALUE ? next : next - clockMillis();
    }

    private long clockMillis() {
        return nanos.getAsLong() / 1_000_000;
    }

    // -- one command ----------------------------------------------------------------------------------------------

    private static void discard(@Nullable SlicedReply rest) {
        if (rest != null) {
            rest.close();
        }
    }

    private void runFor(Request request, int database, long seed, boolean read, boolean sliced) {
        reply.reset();
        reply.protocol(request.protocol());
        reach.answers(request, !read);
        call.touches(!request.leavesNoTrace());
        run(call, database, seed, read || entry.waits(), sliced);
        publishChanges(request);
        if (call.blockRequest() != null) {
            await(request, call);
        } else {
            numbered.ran(reply);
            answer(request, call);
        }
    }

    private void ended(Request request, Args ran) {
        long now = nanos.getAsLong();
        observer.ran(request, ran, now - startNanos, now, times);
        startNanos = now;
    }

    private void answer(Request request, Call ran) {
        ended(request, ran.args());
        SlicedReply rest = ran.takeRest();
        if (reply.isLost()) {
            discard(rest);
            Refusals.tooLong(request);
            return;
        }
        try {
            if (rest == null) {
                request.reply(reply.array(), 0, reply.length());
            } else {
                longReplies.begin(request, reply, rest);
            }
        } catch (RuntimeException bug) {
            // The command has run, here and elsewhere: only its client suffers.
            keyspace.listener().failed("reply", bug);
            request.outcomeUnknown("the reply failed");
        }
    }

    /** What runs a command with these arguments. */
    private Call with(Args other) {
        if (other == args) {
            return call;
        }
        Call on = guest;
        if (on == null || on.args() != other) {
            on = new Call(keyspace, other, reply, scripting);
            guest = on;
        }
        return on;
    }

    private void run(Call on, int database, long seed, boolean mayWait, boolean sliced) {
        on.next(database, seed).sliced(sliced);
        if (mayWait) {
            on.mayWait();
        }
        Command command = scripting.commands().find(on.args());
        if (command == null) {
            reply.error("ERR unknown command '" + on.args().text(0) + "'");
            return;
        }
        if (SharedSettings.tryApply(command.spec(), on) || Refusals.refusesForSource(command.spec(), on)) {
            return;
        }
        long changes = keyspace.changeCount();
        Execution.run(command, on);
        // What names no keys may have emptied databases, or loaded functions.
        boolean writes = command.spec().isWrite() && command.spec().keySpecs().isEmpty();
        appliedWrites += writes || keyspace.changeCount() != changes ? 1 : 0;
    }
}
