package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.SlotMap;
import io.netty.channel.EventLoop;
import java.util.Arrays;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request between the frontend and a backend. Reused by its owner after it was answered.
 *
 * <p>Owned by its event loop; the reply methods may be called on any thread and dispatch to the loop.
 */
public final class Pending implements Request {
    public enum State {
        FREE,
        SUBMITTED,
        REPLIED,
        REFUSED,
        UNKNOWN
    }

    /** A reply or a refused request longer than this does not stay allocated with the pooled object. */
    private static final int KEPT_BYTES = 4 << 10;

    private static final byte[] EMPTY = {};
    private static final byte[] NO_RECEIVERS = {':', '0', '\r', '\n'};
    private static final Refusal NO_REFUSAL = new Refusal.Unavailable("");
    private static final Refusal REPEATED = new Refusal.Busy("An earlier command of this connection is being retried");

    // The requester.
    private @Nullable ReplySink sink;
    private @Nullable EventLoop loop;
    private @Nullable CommandEntry entry;
    private int database;
    private int protocol;
    private long clientId;
    private long origin;
    private boolean tracksKeys;
    private boolean isNoTouch;
    private long script;
    private long sessionId;
    private long number;

    // The destination.
    private int group;
    private int slot;
    private boolean followerMayServe;
    private boolean followsWrite;
    private boolean followsRead;
    private long confirmedTerm;
    private boolean leased;
    private boolean assumesOneGroup;

    private boolean passedOn;
    private final KeySlots keySlots = new KeySlots();

    private @Nullable Split split;
    private @Nullable Backend servedBy;
    private volatile boolean waits;
    private volatile @Nullable Unblock unblocked;

    // The outcome.
    private State state = State.FREE;
    private Refusal refusal = NO_REFUSAL;
    private byte[] kept = EMPTY;
    private int keptLength;
    /** The length of the request in {@link #kept}, which holds it until the reply begins; 0 if it is not stored. */
    private int requestLength;
    /** If not 0, the reply is discarded, and the request is retried with this timeout. */
    private long repeatNanos;

    private boolean reservesSlots;
    private @Nullable Args keptArgs;
    private @Nullable Rest rest;
    private boolean begun;
    private boolean silent;
    private long startedNanos;
    private @Nullable Runnable whenSent;
    private long firstRefusalNanos;
    private long retryTimeoutNanos;
    private long outcomeTimeoutMillis;

    /** Prepares a new request. */
    public Pending begin(ReplySink sink, EventLoop loop, CommandEntry entry) {
        if (state != State.FREE) {
            throw new IllegalStateException("the request is already in use (" + state + ")");
        }
        this.sink = sink;
        this.loop = loop;
        this.entry = entry;
        group = SlotMap.NONE;
        slot = SlotMap.NONE;
        followerMayServe = false;
        followsWrite = false;
        followsRead = false;
        confirmedTerm = 0;
        leased = false;
        assumesOneGroup = false;
        passedOn = false;
        split = null;
        servedBy = null;
        waits = false;
        unblocked = null;
        silent = false;
        begun = false;
        requestLength = 0;
        repeatNanos = 0;
        reservesSlots = false;
        origin = 0;
        tracksKeys = false;
        isNoTouch = false;
        script = 0;
        sessionId = 0;
        outcomeTimeoutMillis = 0;
        restartTimeout();
        state = State.SUBMITTED;
        return this;
    }

    /** Prepares the request for a command of a run, with the session and the destination of the run's first command. */
    Pending beginLike(Pending first, CommandEntry command, int commandSlot) {
        begin(first.sink(), first.loop(), command).session(first.database, first.protocol, first.clientId);
        target(first.group, commandSlot).confirmedTerm(first.confirmedTerm).reading(false, first.isNoTouch);
        servedBy = first.servedBy;
        startedNanos = first.startedNanos;
        outcomeTimeoutMillis = first.outcomeTimeoutMillis;
        return this;
    }

    /** Sets the session's database, RESP version and client ID. */
    public Pending session(int database, int protocol, long clientId) {
        this.database = database;
        this.protocol = protocol;
        this.clientId = clientId;
        return this;
    }

    /** Sets {@link #origin()}. */
    public Pending origin(long changer) {
        origin = changer;
        return this;
    }

    /** Sets {@link #tracksKeys()} and {@link #isNoTouch()}. */
    public Pending reading(boolean tracks, boolean noTouch) {
        tracksKeys = tracks;
        isNoTouch = noTouch;
        return this;
    }

    /** Sets {@link #sessionId()} and {@link #number()}. */
    public void sequence(long by, long as) {
        sessionId = by;
        number = as;
    }

    /** Sets the {@link KnownScripts} key of the script that the group is assumed to have; 0 for none. */
    public Pending script(long key) {
        script = key;
        return this;
    }

    public long script() {
        return script;
    }

    /** Sets the target group and the slot that selected it (or {@link SlotMap#NONE}). */
    public Pending target(int group, int slot) {
        this.group = group;
        this.slot = slot;
        confirmedTerm = 0;
        return this;
    }

    /** Sets {@link #confirmedTerm()}, which holds only for the current target. */
    public Pending confirmedTerm(long term) {
        confirmedTerm = term;
        return this;
    }

    public Pending assumesOneGroup(boolean assumes) {
        assumesOneGroup = assumes;
        return this;
    }

    @Override
    public boolean assumesOneGroup() {
        return assumesOneGroup;
    }

    /**
     * Sets {@link #followsRead()}.
     *
     * @param underLease whether the read goes to the local follower instead of the leader
     */
    public Pending readOrdering(boolean afterRead, boolean underLease) {
        followsRead = afterRead;
        leased = underLease;
        return this;
    }

    public boolean isLeased() {
        return leased;
    }

    /** Marks a request whose slot has migrated, so that it is forwarded to its group's leader on any node. */
    void passOn() {
        passedOn = true;
    }

    boolean isPassedOn() {
        return passedOn;
    }

    public Pending ordering(boolean followerMayServe, boolean followsWrite) {
        this.followerMayServe = followerMayServe;
        this.followsWrite = followsWrite;
        return this;
    }

    /** Sets the parts that are sent to groups instead of this request. */
    public Pending split(Split parts) {
        split = parts;
        return this;
    }

    /** Records the backend that the request was submitted to. */
    public void servedBy(Backend backend) {
        servedBy = backend;
    }

    /**
     * Unblocks the request, which is then answered promptly through the usual path. Returns false if it was already
     * unblocked or cannot be.
     */
    public boolean unblock(Unblock how) {
        if (unblocked != null) {
            return false;
        }
        unblocked = how;
        try {
            if (servedBy == null || state != State.SUBMITTED || servedBy.unblock(this)) {
                return true;
            }
        } catch (RejectedExecutionException _) {
            // The process is stopping, and the backend's event loop has terminated.
        }
        unblocked = null;
        return false;
    }

    /** True if the request has blocked, which makes its latency meaningless. */
    public boolean waited() {
        return waits;
    }

    /** Its parts, null if it goes to one group. */
    public @Nullable Split split() {
        return split;
    }

    /** Empty unless the submitter has recorded them. */
    public KeySlots keySlots() {
        return keySlots;
    }

    /**
     * Returns whether the group has executed the request, or the request's part for that group.
     *
     * @param onSlot one of the {@link #keySlots}, or {@link SlotMap#NONE} for any
     */
    public boolean isExecuted(int inGroup, int onSlot) {
        return split != null
                ? split.isExecuted(inGroup, onSlot)
                : state == State.REPLIED && group == inGroup && (onSlot == SlotMap.NONE || keySlots.contains(onSlot));
    }

    /** Resets the request for reuse. */
    public void release() {
        sink = null;
        split = null;
        servedBy = null;
        entry = null;
        refusal = NO_REFUSAL;
        keptLength = 0;
        keptArgs = null;
        keySlots.clear();
        rest = null;
        if (kept.length > KEPT_BYTES) {
            kept = EMPTY;
        }
        state = State.FREE;
        Runnable listener = whenSent;
        if (listener != null) {
            whenSent = null;
            listener.run();
        }
    }

    public State state() {
        return state;
    }

    public CommandEntry entry() {
        CommandEntry e = entry;
        if (e == null) {
            throw new IllegalStateException("the request is not in use");
        }
        return e;
    }

    public int group() {
        return group;
    }

    public int slot() {
        return slot;
    }

    /** True if the reply is suppressed ({@code CLIENT REPLY OFF}). */
    public boolean silent() {
        return silent;
    }

    public void silent(boolean value) {
        silent = value;
    }

    @Override
    public long startedNanos() {
        return startedNanos;
    }

    @Override
    public void whenSent(Runnable listener) {
        whenSent = listener;
    }

    public void startedNanos(long nanos) {
        startedNanos = nanos;
    }

    public boolean wasRefused() {
        return firstRefusalNanos != 0;
    }

    /** Sets how long after its first refusal the request is retried, unless it has such a timeout already. */
    void limitRetries(long millis) {
        if (retryTimeoutNanos == 0) {
            retryTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(millis) | 1;
        }
    }

    /** Records a refusal. The default timeout applies until {@link #limitRetries} sets one. */
    boolean mayRetry(long defaultMillis) {
        long now = System.nanoTime() | 1;
        if (!wasRefused()) {
            firstRefusalNanos = now;
        }
        return now - firstRefusalNanos
                < (retryTimeoutNanos == 0 ? TimeUnit.MILLISECONDS.toNanos(defaultMillis) : retryTimeoutNanos);
    }

    // -- called by the sink -------------------------------------------------------------------------------------

    /** Stores a reply, or its last part, that must wait for earlier replies. */
    public void keepReply(byte[] bytes, int offset, int length) {
        keepPart(bytes, offset, length);
        state = State.REPLIED;
    }

    /** Stores a part of a reply that must wait for earlier replies. */
    public void keepPart(byte[] bytes, int offset, int length) {
        if (kept.length - keptLength < length) {
            kept = Arrays.copyOf(kept, Math.max(Math.addExact(keptLength, length), Math.max(64, kept.length * 2)));
        }
        System.arraycopy(bytes, offset, kept, keptLength, length);
        keptLength += length;
    }

    /** Discards the stored bytes after they were sent. */
    public void sent() {
        keptLength = 0;
    }

    /** Stores the handle for fetching the next part later; null once that part has been requested. */
    public void rest(@Nullable Rest later) {
        rest = later;
    }

    public @Nullable Rest rest() {
        return rest;
    }

    /** True if a part of the reply has arrived. The request can then no longer be refused or retried. */
    public boolean hasBegun() {
        return begun;
    }

    /** Stores a read that is about to be submitted, so that {@link #repeat} can take effect. */
    public void keepRequest(Args args) {
        Args whole = args.laidOut();
        keepPart(whole.array(), whole.start(), whole.end() - whole.start());
        requestLength = keptLength;
        keptLength = 0;
    }

    /** Turns the future reply of a stored read of that group into a refusal, so that the read runs again. */
    public void repeat(int inGroup, long timeoutNanos) {
        for (int i = 0; split != null && i < split.size(); i++) {
            split.part(i).repeat(inGroup, timeoutNanos);
        }
        if (state == State.SUBMITTED && group == inGroup && requestLength > 0 && !begun) {
            repeatNanos = Math.max(1, timeoutNanos);
        }
    }

    /** True if no later request of the connection can use the slots of this read before it. */
    public boolean reservesSlots() {
        return reservesSlots;
    }

    public void reservesSlots(boolean value) {
        reservesSlots = value;
    }

    public boolean isRepeated() {
        return repeatNanos != 0;
    }

    /** Returns whether the request, or a part of it, is a write that the group has not refused. */
    public boolean writesTo(int inGroup) {
        for (int i = 0; split != null && i < split.size(); i++) {
            if (split.part(i).writesTo(inGroup)) {
                return true;
            }
        }
        return group == inGroup && state != State.REFUSED && entry().writes();
    }

    /** Returns whether {@code other} is this request or a part of it. */
    public boolean includes(Pending other) {
        for (int i = 0; split != null && i < split.size(); i++) {
            if (split.part(i).includes(other)) {
                return true;
            }
        }
        return other == this;
    }

    /** Stores a refused request for resubmission. */
    public void keepRefused(Refusal why, Args args) {
        refusal = why;
        keptArgs = RequestBytes.copy(args);
        state = State.REFUSED;
    }

    public void keepUnknown() {
        state = State.UNKNOWN;
    }

    public byte[] keptBytes() {
        return kept;
    }

    public int keptLength() {
        return keptLength;
    }

    public Refusal refusal() {
        return refusal;
    }

    /** Removes and returns the arguments of the refused request for resubmission. */
    public Args resubmit() {
        Args args = refusedArgs();
        keptArgs = null;
        requestLength = 0;
        repeatNanos = 0;
        state = State.SUBMITTED;
        return args;
    }

    /** Returns the arguments of a refused request. */
    public Args refusedArgs() {
        Args args = keptArgs;
        if (state != State.REFUSED || args == null) {
            throw new IllegalStateException("the request is not refused, but " + state);
        }
        return args;
    }

    // -- Request ------------------------------------------------------------------------------------------------

    @Override
    public CommandSpec spec() {
        return entry().spec();
    }

    @Override
    public int database() {
        return database;
    }

    @Override
    public int protocol() {
        return protocol;
    }

    @Override
    public long origin() {
        return origin;
    }

    @Override
    public long sessionId() {
        return sessionId;
    }

    @Override
    public long number() {
        return number;
    }

    @Override
    public boolean tracksKeys() {
        return tracksKeys;
    }

    @Override
    public boolean isNoTouch() {
        return isNoTouch;
    }

    @Override
    public long clientId() {
        return clientId;
    }

    @Override
    public boolean followerMayServe() {
        return followerMayServe || leased;
    }

    @Override
    public boolean followsRead() {
        return followsRead;
    }

    @Override
    public long confirmedTerm() {
        return confirmedTerm;
    }

    @Override
    public boolean followsWrite() {
        return followsWrite;
    }

    @Override
    public long outcomeTimeoutMillis() {
        return outcomeTimeoutMillis;
    }

    public void outcomeTimeoutMillis(long millis) {
        outcomeTimeoutMillis = millis;
    }

    @Override
    public void restartTimeout() {
        firstRefusalNanos = 0;
        retryTimeoutNanos = 0;
    }

    @Override
    public void waits() {
        waits = true;
    }

    @Override
    public @Nullable Unblock unblocked() {
        return unblocked;
    }

    @Override
    public EventLoop loop() {
        EventLoop l = loop;
        if (l == null) {
            throw new IllegalStateException("the request is not in use");
        }
        return l;
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        if (loop().inEventLoop()) {
            replied(bytes, offset, length);
        } else {
            byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
            runOnLoop(() -> replied(copy, 0, copy.length));
        }
    }

    private void replied(byte[] bytes, int offset, int length) {
        if (!isRepeated()) {
            sink().replied(this, bytes, offset, length);
            return;
        }
        Args args = new Args();
        var _ = new RespDecoder(RespLimits.DEFAULT.withBulkMaxBytes(requestLength))
                .decode(kept, 0, requestLength, args);
        firstRefusalNanos = System.nanoTime() | 1;
        retryTimeoutNanos = repeatNanos | 1;
        sink().refused(this, REPEATED, args);
    }

    @Override
    public long readNanos() {
        return loop().inEventLoop() ? sink().readNanos() : 0;
    }

    @Override
    public boolean takesParts() {
        return split == null && sink().takesParts();
    }

    @Override
    public void replyPart(byte[] bytes, int offset, int length, Rest next) {
        if (loop().inEventLoop()) {
            part(bytes, offset, length, next);
        } else {
            byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
            runOnLoop(() -> part(copy, 0, copy.length, next));
        }
    }

    private void part(byte[] bytes, int offset, int length, Rest next) {
        ReplySink to = sink();
        if (isRepeated()) {
            next.next();
            return;
        }
        begun = true;
        to.part(this, bytes, offset, length, next);
    }

    @Override
    public void notExecuted(Refusal why, Args args) {
        if (loop().inEventLoop()) {
            sink().refused(this, why, args);
        } else {
            Args copy = RequestBytes.copy(args);
            runOnLoop(() -> sink().refused(this, why, copy));
        }
    }

    @Override
    public void outcomeUnknown(String reason) {
        if (spec().has(CommandFlag.PUBSUB)) {
            // Pub/Sub delivery is at most once, so the publisher need not lose its connection.
            reply(NO_RECEIVERS, 0, NO_RECEIVERS.length);
        } else if (loop().inEventLoop()) {
            sink().unknown(this, reason);
        } else {
            runOnLoop(() -> sink().unknown(this, reason));
        }
    }

    /** Returns the sink, after checking that the request has not been answered yet. */
    private ReplySink sink() {
        ReplySink s = sink;
        if (s == null || state != State.SUBMITTED) {
            throw new IllegalStateException("answered twice: " + (entry == null ? "a released request" : entry.name()));
        }
        return s;
    }

    private void runOnLoop(Runnable answer) {
        try {
            loop().execute(answer);
        } catch (RejectedExecutionException _) {
            // The event loop has terminated, and so have all its connections.
            state = State.UNKNOWN;
        }
    }
}
