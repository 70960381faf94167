package dev.balsa.node.command.call;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Lists;
import dev.balsa.node.engine.MemoryAccount;
import dev.balsa.node.engine.SortedSets;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.WorkingMemory;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a command: its input and the destination of its reply. A command does not know whether it came from
 * the log or is a read. Reused; owned by the group's engine thread.
 */
public final class Call {
    /** Approximate size of the slice of a long reply per event loop iteration: well under a millisecond of work. */
    public static final int SLICE_BYTES = 16 << 10;

    /** Up to this many elements are written unsliced, whatever their size. Most ranges of large values are short. */
    public static final int DIRECT_MAX = 64;

    private final ReplicaState state;
    private final Keyspace keyspace;
    private final Args args;
    private final RespWriter reply;
    private final CommandContext context;
    private @Nullable Lists lists;
    private @Nullable SortedSets sortedSets;
    private int databaseIndex;
    private long seed;
    private long number;
    private long found;
    private long missed;
    private long start;
    /** The waiters that the command may join, or null if it must not block. */
    private @Nullable Waiters joined;

    private boolean touches = true;
    private Waiters.@Nullable BlockRequest blockRequest;
    private boolean sliced;
    private @Nullable String exceededLimit;
    private @Nullable SlicedReply rest;
    private Rewrite rewrite = Rewrite.DISCARD;
    private final byte[] scratch = new byte[64];

    public Call(ReplicaState state, Args args, RespWriter reply, CommandContext context) {
        this.state = state;
        this.keyspace = state.keyspace();
        this.context = context;
        this.args = args;
        this.reply = reply;
    }

    /** Prepares the next execution; the arguments are decoded into {@link #args()} beforehand. */
    public Call next(int databaseIndex, long seed) {
        this.databaseIndex = databaseIndex;
        this.seed = seed;
        joined = null;
        blockRequest = null;
        exceededLimit = null;
        sliced = false;
        keyspace.beginCommand(!touches);
        return this;
    }

    /** Records an event for the key in an argument, in addition to those that the command's row declares. */
    public void also(char eventClass, String event, int argument) {
        KeyChanges noted = keyspace.changes();
        if (noted != null) {
            noted.also(eventClass, event, databaseIndex, args.copy(argument));
        }
    }

    /** Records that the last two changes of a field belong together, so that events name the field once. */
    public void sameField() {
        KeyChanges noted = keyspace.changes();
        if (noted != null) {
            noted.forgetLastField();
        }
    }

    /** Returns the receiver to which the command may report its effect on the change stream. */
    public Rewrite rewrite() {
        return rewrite;
    }

    public void rewrite(Rewrite receiver) {
        rewrite = receiver;
    }

    /** Returns whether a script has called the command, and the reply must not depend on the layout of memory. */
    public boolean isInReproducibleScript() {
        return context.inScript() && supports(Feature.REPRODUCIBLE_SCRIPTS);
    }

    /** Returns whether the {@link CommandContext#version} of the command has the feature. */
    public boolean supports(Feature feature) {
        return context.supports(feature);
    }

    /** Returns whether the command replays one of another server, in a migration or from an append-only file. */
    public boolean isReplay() {
        return !isPast(nowMillis());
    }

    /** Suppresses the events that the command's row declares, because no key has effectively changed. */
    public void quiet() {
        KeyChanges noted = keyspace.changes();
        if (noted != null) {
            noted.quiet();
        }
    }

    /** Treats the lookups of written keys as reads, so that a missing key raises a keymiss event. */
    public void looksUp() {
        KeyChanges noted = keyspace.changes();
        if (noted != null) {
            noted.looksUp();
        }
    }

    /** Allows a blocking command to block in the execution that {@link #next} has prepared. */
    public Call mayWait(Waiters among) {
        joined = among;
        return this;
    }

    /** Returns the request of a command that blocked without a reply, or null if the command wrote a reply. */
    public Waiters.@Nullable BlockRequest blockRequest() {
        return blockRequest;
    }

    /** Called after the command, so that a long request or element does not stay on the heap. */
    public void releaseLargeBuffers() {
        var _ = keyspace.noteBuffer(args.array().length);
        if (keyspace.releaseLargeBuffers()) {
            lists = null;
            sortedSets = null;
        }
    }

    /** Discards the block request and the remainder of the reply after the command has failed. */
    void waitsNot() {
        blockRequest = null;
        SlicedReply left = takeRest();
        if (left != null) {
            left.close();
        }
    }

    /**
     * Blocks the command on the keys in arguments {@code [from, to)}. Returns false if blocking is not allowed; the
     * command then replies as it would on timeout. If the heap has no room for it, the command gets an error instead.
     *
     * @param group identifies the queue within a consumer group; empty if there is none
     * @param timeoutMillis 0 means no timeout
     * @param again the command to run when it is unblocked
     */
    public boolean waits(Waiters.Kind kind, int from, int to, byte[] group, long timeoutMillis, Args again) {
        if (joined == null) {
            return false;
        }
        long textBytes =
                IntStream.range(0, again.count()).mapToLong(again::length).sum();
        if (!keyspace.account().fitsHeap(joined.heapBytes() + Waiters.heapBytes(1, to - from, 2 * textBytes))) {
            reply.error("OOM command not allowed when the blocked commands of the group would exceed "
                    + (keyspace.account().heapBytes() >> 20) + " MB: block on fewer keys, or raise -Xmx");
            return true;
        }
        List<byte[]> keys = new ArrayList<>(to - from);
        for (int i = from; i < to; i++) {
            keys.add(args.copy(i));
        }
        RespWriter text = new RespWriter(64);
        text.array(again.count());
        for (int i = 0; i < again.count(); i++) {
            text.bulk(again, i);
        }
        long deadline = timeoutMillis == 0 ? 0 : Math.max(1, nowMillis() + timeoutMillis);
        blockRequest = new Waiters.BlockRequest(kind, group, keys, deadline, text.copy());
        return true;
    }

    /** Blocks the command without a consumer group. It is retried with its original arguments. */
    public boolean waits(Waiters.Kind kind, int from, int to, long timeoutMillis) {
        return waits(kind, from, to, new byte[0], timeoutMillis, args);
    }

    public Args args() {
        return args;
    }

    /** Sets whether the execution prepared by {@link #next} may leave part of a long reply to {@link #takeRest}. */
    public Call sliced(boolean may) {
        sliced = may;
        return this;
    }

    /** Returns whether the reply is incomplete. */
    public boolean hasRest() {
        return rest != null;
    }

    /** Returns the remainder of the reply, once, or null if the reply is complete. The caller must close it. */
    public @Nullable SlicedReply takeRest() {
        SlicedReply left = rest;
        rest = null;
        return left;
    }

    /** Removes an element from a collection; returns false if it was absent. */
    public interface Removal {
        public boolean remove(byte[] array, int offset, int length);
    }

    /**
     * Removes the elements listed after the key from its collection, as long as the collection exists, and replies with
     * the number removed.
     */
    public void replyRemoved(BooleanSupplier exists, Removal removal) {
        int removed = 0;
        for (int i = 2; i < args.count() && exists.getAsBoolean(); i++) {
            removed += removal.remove(args.array(), args.offset(i), args.length(i)) ? 1 : 0;
        }
        reply.integer(removed);
    }

    /** Replies with the elements of the large value at {@code ref}, in slices if slicing is enabled. */
    public void reply(long ref, SlicedReply.Slices elements) {
        if (!sliced) {
            boolean more = true;
            while (more) {
                more = elements.next(reply, SLICE_BYTES);
            }
        } else if (elements.next(reply, SLICE_BYTES)) {
            rest = new SlicedReply(elements, db().hold(ref));
        }
    }

    /** Runs a part of a command that charges its memory before any change. Returns false after an OOM reply. */
    public boolean withinBudget(Runnable part) {
        MemoryAccount account = keyspace.account();
        long charged = account.charged();
        int from = reply.length();
        try {
            part.run();
            return true;
        } catch (MemoryAccount.ExceededException refusal) {
            account.refund(account.charged() - charged);
            rewrite.clear();
            rewrite.replaceCommand();
            reply.truncate(from);
            refuse(Objects.requireNonNull(refusal.getMessage()), true);
            return false;
        }
    }

    /** @param isLimit whether the cause is a limit that Redis does not have */
    public void refuse(String error, boolean isLimit) {
        reply.error(error);
        exceededLimit = isLimit ? error : exceededLimit;
    }

    public void refuse(ModuleException refusal) {
        refuse(refusal.line(), refusal.isLimit());
    }

    /** Returns the error if a limit that Redis does not have has refused the command or a part of it. */
    public @Nullable String exceededLimit() {
        return exceededLimit;
    }

    /** As {@link #withinBudget}, for the rest of a command that needs temporary memory. */
    public void withWorkingMemory(Consumer<WorkingMemory> part) {
        withinBudget(() -> {
            try (WorkingMemory memory = new WorkingMemory(keyspace)) {
                part.accept(memory);
            }
        });
    }

    /** Charges the memory that a result needs beyond the arguments. Returns false after an OOM reply. */
    public boolean reserve(long bytes) {
        return bytes <= 0 || withinBudget(() -> keyspace.account().charge(bytes));
    }

    /** Charges new objects on the heap, and their names. Returns false after an OOM reply. */
    public boolean reserveObjects(long count, long nameBytes) {
        return count == 0 || withinBudget(() -> keyspace.account().chargeObjects(count, nameBytes));
    }

    /** Replies with a DUMP payload, which is null if it has exceeded {@link RespWriter#most}. */
    public void replyPayload(byte @Nullable [] payload) {
        if (payload == null) {
            reply.lose();
        } else {
            reply.bulk(payload);
        }
    }

    public RespWriter reply() {
        return reply;
    }

    /** Returns a call that runs other arguments in place of this one. */
    public Call with(Args words) {
        return new Call(state, words, reply, context).touches(touches).next(databaseIndex, seed);
    }

    /** Returns the command's environment apart from the keyspace. */
    public CommandContext context() {
        return context;
    }

    public ReplicaState state() {
        return state;
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    public Database db() {
        return keyspace.database(databaseIndex);
    }

    /** Returns the accessor for the sorted sets of this keyspace. It opens one set at a time. */
    public SortedSets sortedSets() {
        if (sortedSets == null) {
            sortedSets = new SortedSets(keyspace);
        }
        return sortedSets;
    }

    public int databaseIndex() {
        return databaseIndex;
    }

    /** The time of this execution: log time in a write, at least log time in a read. */
    public long nowMillis() {
        return keyspace.nowMillis();
    }

    /** Returns whether an expiry time set by this command is already in the past. */
    public boolean isPast(long deadlineMillis) {
        return keyspace.isPast(deadlineMillis);
    }

    /** The seed of all randomness in this execution; the same on every replica. */
    public long seed() {
        return seed;
    }

    /** A scratch buffer for formatting a short part of the reply. */
    public byte[] scratch() {
        return scratch;
    }

    // -- common operations on arguments ---------------------------------------------------------------------------

    /** Returns the reference of the key in argument {@code i}, or {@link Keyspace#MISSING}. Records an access. */
    public long find(int i) {
        return touched(peek(i));
    }

    /** Like {@link #find}, for a command that does not use the value; see {@link Database#findKey}. */
    public long findKey(int i) {
        return touched(peekKey(i));
    }

    private long touched(long ref) {
        if (ref != Keyspace.MISSING && touches) {
            db().touch(ref);
        }
        return ref;
    }

    /** Sets whether subsequent lookups record an access. False for clients with NO-TOUCH. */
    public Call touches(boolean notes) {
        touches = notes;
        return this;
    }

    /**
     * Like {@link #find}, for a value of one type. Returns {@link Keyspace#MISSING} after replying 0 if the key does
     * not exist, or WRONGTYPE if it holds another type.
     */
    public long findOrZero(int i, ValueType type) {
        long ref = find(i);
        if (ref == Keyspace.MISSING) {
            reply.integer(0);
            return ref;
        }
        return replyIfWrongType(ref, type) ? Keyspace.MISSING : ref;
    }

    /** Like {@link #findOrZero}, but replies with {@code error} if the key does not exist. */
    public long findOrError(int i, ValueType type, String error) {
        long ref = find(i);
        if (ref == Keyspace.MISSING) {
            reply.error(error);
            return ref;
        }
        return replyIfWrongType(ref, type) ? Keyspace.MISSING : ref;
    }

    /** Like {@link #find}, without recording an access. */
    public long peek(int i) {
        return counted(db().find(args.array(), args.offset(i), args.length(i)));
    }

    /** Like {@link #findKey}, without recording an access. */
    public long peekKey(int i) {
        return counted(db().findKey(args.array(), args.offset(i), args.length(i)));
    }

    private long counted(long ref) {
        if (ref == Keyspace.MISSING) {
            missed++;
        } else {
            found++;
        }
        return ref;
    }

    /** The cumulative number of key lookups that were hits. */
    public long found() {
        return found;
    }

    /** The cumulative number of key lookups that were misses. */
    public long missed() {
        return missed;
    }

    /** Opens the list at the key in argument {@code i}; {@code ref} is its reference or MISSING. */
    public Lists list(int i, long ref) {
        if (lists == null) {
            lists = new Lists(keyspace);
        }
        return lists.open(db(), args.array(), args.offset(i), args.length(i), ref);
    }

    /** Replies with an element of a listpack. */
    public void reply(Listpack pack, long p) {
        if (pack.isInteger(p)) {
            reply.bulk(pack.integer(p));
        } else {
            reply.bulk(pack.memory(), pack.offset(p), pack.length(p));
        }
    }

    /** Removes the key in argument {@code i}; returns false if it does not exist. */
    public boolean remove(int i) {
        return db().remove(args.array(), args.offset(i), args.length(i));
    }

    /** Replies WRONGTYPE and returns true if the value at {@code ref} is not a string. */
    public boolean replyIfWrongType(long ref) {
        return replyIfWrongType(ref, ValueType.STRING);
    }

    /** Replies WRONGTYPE and returns true if the value at {@code ref} is of another type. */
    public boolean replyIfWrongType(long ref, ValueType type) {
        if (db().type(ref) == type) {
            return false;
        }
        reply.error(CommandError.WRONG_TYPE);
        return true;
    }

    /** Parses argument {@code i} as an integer into {@link #number()}; returns false after Redis' error. */
    public boolean readsInteger(int i) {
        return readsInteger(i, CommandError.NOT_AN_INTEGER);
    }

    public boolean readsInteger(int i, String error) {
        if (!Decimal.isCanonical(args.array(), args.offset(i), args.length(i))) {
            reply.error(error);
            return false;
        }
        number = Decimal.parse(args.array(), args.offset(i), args.length(i));
        return true;
    }

    /** Like {@link #readsInteger}, for 32-bit integers. */
    public boolean readsInt(int i) {
        return readsWithin(i, Integer.MIN_VALUE, Integer.MAX_VALUE, CommandError.NOT_AN_INT);
    }

    /** Like {@link #readsInteger}, but replies with {@code outside} to an integer that is not between two bounds. */
    public boolean readsWithin(int i, long least, long most, String outside) {
        if (!readsInteger(i)) {
            return false;
        }
        if (number < least || number > most) {
            reply.error(outside);
            return false;
        }
        return true;
    }

    /**
     * Like {@link #readsInteger}, for integers between two bounds.
     *
     * @param error the reply for any invalid argument, or null for Redis' default errors
     */
    public boolean readsRange(int i, long least, long most, @Nullable String error) {
        if (!readsInteger(i, error == null ? CommandError.NOT_AN_INTEGER : error)) {
            return false;
        }
        if (number < least || number > most) {
            reply.error(error == null ? CommandError.outOfRange(least, most) : error);
            return false;
        }
        return true;
    }

    /** Parses arguments {@code i} and {@code i + 1} as integers into {@link #start()} and {@link #number()}. */
    public boolean readsStartAndStop(int i) {
        if (!readsInteger(i)) {
            return false;
        }
        start = number;
        return readsInteger(i + 1);
    }

    /** The first of the two integers that {@link #readsStartAndStop} parsed. */
    public long start() {
        return start;
    }

    /** The integer parsed last. */
    public long number() {
        return number;
    }

    /** Stores the result of a custom parser for {@link #number()}. */
    public void number(long value) {
        number = value;
    }

    /** Returns the sum as text, or null after replying with Redis' error if the sum is infinite. */
    public byte @Nullable [] sum(LongDouble value, LongDouble increment) {
        LongDouble sum = value.plus(increment);
        if (sum.isInfinite()) {
            reply.error(CommandError.NAN_OR_INFINITY);
            return null;
        }
        return sum.text().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns argument {@code i} up to its first zero byte, as a C format string would print it. */
    public String cText(int i) {
        return args.cText(i);
    }
}
