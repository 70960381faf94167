package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.SlotMap;
import io.netty.channel.EventLoop;
import java.util.Arrays;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A request between the frontend and a backend: its {@link Sender}, its destination and its outcome. Most requests are
 * answered in their turn at the first attempt, and never need a {@link KeptReply} or a {@link RetryState}.
 *
 * <p>Owned by its event loop; the reply methods may be called on any thread and dispatch to the loop.
 */
public final class Pending implements Request {
    public enum State {
        SUBMITTED,
        /** The reply is kept until its turn. */
        REPLIED,
        /** The request waits for a retry. */
        REFUSED,
        UNKNOWN,
        /** The reply has been sent, or its client is gone. */
        ENDED
    }

    private static final byte[] NO_RECEIVERS = {':', '0', '\r', '\n'};
    private static final Refusal REPEATED = new Refusal.Busy("An earlier command of this connection is being retried");

    // The request.
    private final ReplySink sink;
    private final Sender sender;
    private final CommandEntry entry;
    private boolean silent;
    private long script;
    private long sessionId;
    private long number;

    // The destination.
    private int group = SlotMap.NONE;
    private int slot = SlotMap.NONE;
    private Ordering ordering = Ordering.NONE;
    private long confirmedTerm;
    private boolean assumesOneGroup;
    private boolean passedOn;
    private @Nullable Split split;
    private @Nullable Backend servedBy;
    private long outcomeTimeoutMillis;

    // The outcome.
    private State state = State.SUBMITTED;
    private boolean begun;
    private volatile boolean waits;
    private volatile @Nullable Unblock unblocked;
    private @Nullable KeptReply kept;
    private @Nullable RetryState retry;
    private @Nullable Runnable whenSent;

    public Pending(ReplySink sink, Sender sender, CommandEntry entry) {
        this.sink = sink;
        this.sender = sender;
        this.entry = entry;
    }

    /** Returns a request for another command, with the same sender and destination. */
    Pending sibling(CommandEntry command, int commandSlot) {
        Pending sibling =
                new Pending(sink, sender, command).target(group, commandSlot).confirmedTerm(confirmedTerm);
        sibling.servedBy = servedBy;
        sibling.outcomeTimeoutMillis = outcomeTimeoutMillis;
        return sibling;
    }

    // -- the request --------------------------------------------------------------------------------------------

    public Sender sender() {
        return sender;
    }

    public CommandEntry entry() {
        return entry;
    }

    /** True if the reply is suppressed ({@code CLIENT REPLY OFF}). */
    public boolean silent() {
        return silent;
    }

    public void silent(boolean value) {
        silent = value;
    }

    /** Sets the {@link KnownScripts} key of the script that the group is assumed to have; 0 for none. */
    public Pending script(long key) {
        script = key;
        return this;
    }

    public long script() {
        return script;
    }

    /** Sets {@link #sessionId()} and {@link #number()}. */
    public void sequence(long by, long as) {
        sessionId = by;
        number = as;
    }

    // -- the destination ----------------------------------------------------------------------------------------

    /** Sets the target group and the slot that selected it (or {@link SlotMap#NONE}). */
    public Pending target(int group, int slot) {
        this.group = group;
        this.slot = slot;
        confirmedTerm = 0;
        return this;
    }

    public int group() {
        return group;
    }

    public int slot() {
        return slot;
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

    public void ordering(Ordering value) {
        ordering = value;
    }

    public Ordering ordering() {
        return ordering;
    }

    /** Marks a request whose slot has migrated, so that it is forwarded to its group's leader on any node. */
    void passOn() {
        passedOn = true;
    }

    boolean isPassedOn() {
        return passedOn;
    }

    /** Sets the parts that are sent to groups instead of this request. */
    public Pending split(Split parts) {
        split = parts;
        return this;
    }

    /** Returns null if the request goes to one group. */
    public @Nullable Split split() {
        return split;
    }

    /** Returns whether the test holds for this request or one of its parts. */
    public boolean anyMatch(Predicate<Pending> test) {
        for (int i = 0; split != null && i < split.size(); i++) {
            if (split.part(i).anyMatch(test)) {
                return true;
            }
        }
        return test.test(this);
    }

    /** Records the backend that the request was submitted to. */
    public void servedBy(Backend backend) {
        servedBy = backend;
    }

    public void outcomeTimeoutMillis(long millis) {
        outcomeTimeoutMillis = millis;
    }

    // -- blocking -----------------------------------------------------------------------------------------------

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

    // -- the outcome, as the sink records it --------------------------------------------------------------------

    public State state() {
        return state;
    }

    /** True if a part of the reply has arrived. The request can then no longer be refused or retried. */
    public boolean hasBegun() {
        return begun;
    }

    public KeptReply kept() {
        kept = kept == null ? new KeptReply() : kept;
        return kept;
    }

    /** Returns whether {@link #kept} may hold anything. */
    public boolean hasKept() {
        return kept != null;
    }

    /** Stores a reply, or its last part, that must wait for earlier replies. */
    public void keepReply(byte[] bytes, int offset, int length) {
        kept().append(bytes, offset, length);
        state = State.REPLIED;
    }

    public void keepUnknown() {
        state = State.UNKNOWN;
    }

    /** Stores a refused request for {@link #resubmit}. */
    public void keepRefused(Refusal why, Args args) {
        retry().refused(why, args);
        state = State.REFUSED;
    }

    /** Returns the arguments of a refused request, which is about to be submitted again. */
    public Args resubmit() {
        if (state != State.REFUSED) {
            throw new IllegalStateException("the request is not refused, but " + state);
        }
        state = State.SUBMITTED;
        return retry().takeArgs();
    }

    public RetryState retry() {
        retry = retry == null ? new RetryState() : retry;
        return retry;
    }

    public boolean wasRefused() {
        return retry != null && retry.wasRefused();
    }

    public boolean isRepeated() {
        return retry != null && retry.isRepeated();
    }

    /** Called when the reply has been sent, or is no longer wanted. */
    public void end() {
        state = State.ENDED;
        // A backend may refer to its last request until the next one arrives.
        kept = null;
        retry = null;
        split = null;
        if (whenSent != null) {
            whenSent.run();
        }
    }

    // -- Request ------------------------------------------------------------------------------------------------

    @Override
    public CommandSpec spec() {
        return entry.spec();
    }

    @Override
    public EventLoop loop() {
        return sender.loop();
    }

    @Override
    public int database() {
        return sender.database();
    }

    @Override
    public int protocol() {
        return sender.protocol();
    }

    @Override
    public long clientId() {
        return sender.clientId();
    }

    @Override
    public long origin() {
        return sender.origin();
    }

    @Override
    public boolean tracksKeys() {
        return sender.tracksKeys();
    }

    @Override
    public boolean isNoTouch() {
        return sender.isNoTouch();
    }

    @Override
    public long startedNanos() {
        return sender.startedNanos();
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
    public boolean followerMayServe() {
        return ordering.isReadOnly() || ordering.isLeased();
    }

    @Override
    public boolean followsRead() {
        return ordering.followsRead();
    }

    @Override
    public boolean followsWrite() {
        return ordering.followsWrite();
    }

    @Override
    public long confirmedTerm() {
        return confirmedTerm;
    }

    @Override
    public boolean assumesOneGroup() {
        return assumesOneGroup;
    }

    @Override
    public long outcomeTimeoutMillis() {
        return outcomeTimeoutMillis;
    }

    @Override
    public @Nullable Unblock unblocked() {
        return unblocked;
    }

    @Override
    public long readNanos() {
        return loop().inEventLoop() ? sink.readNanos() : 0;
    }

    @Override
    public boolean takesParts() {
        return split == null && sink.takesParts();
    }

    @Override
    public void whenSent(Runnable listener) {
        whenSent = listener;
    }

    @Override
    public void restartTimeout() {
        if (retry != null) {
            retry.restartTimeout();
        }
    }

    @Override
    public void waits() {
        waits = true;
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        if (!loop().inEventLoop()) {
            byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
            runOnLoop(() -> reply(copy, 0, copy.length));
        } else if (isRepeated()) {
            retry().beginRepetition();
            sink().refused(this, REPEATED, retry().args());
        } else {
            sink().replied(this, bytes, offset, length);
        }
    }

    @Override
    public void replyPart(byte[] bytes, int offset, int length, Rest rest) {
        if (!loop().inEventLoop()) {
            byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
            runOnLoop(() -> replyPart(copy, 0, copy.length, rest));
        } else if (isRepeated()) {
            rest.next();
        } else {
            begun = true;
            sink().part(this, bytes, offset, length, rest);
        }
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
        if (state != State.SUBMITTED) {
            throw new IllegalStateException("answered twice: " + entry.name());
        }
        return sink;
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
