package dev.balsa.node.replica;

import dev.balsa.node.command.apply.UserRights;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.script.RunningScript;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.lua.LimitExceeded;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The environment of one replica's scripts, apart from the keyspace. Owned by the group's loop. */
final class ScriptReach implements Scripting.Surroundings {
    private static final Logger LOG = LoggerFactory.getLogger("scripts");

    private final BitSet slots = new BitSet(Slots.COUNT);
    private final boolean all;
    private final UserRights users = new UserRights(this::denied);
    private final MessageSink messages;
    private ApplyListener listener = new ApplyListener() {};
    private @Nullable Request answered;
    private @Nullable ScriptWatch watch;
    private boolean fromLog;
    private boolean followsLeader;
    private boolean deposed;
    private SlotStates states = new SlotStates();

    /** Creates an environment without the services of a node. */
    ScriptReach(List<SlotRange> owned) {
        this(owned, MessageSink.NONE);
    }

    /** @param owned the slots of the group */
    ScriptReach(List<SlotRange> owned, MessageSink messages) {
        this.messages = messages;
        owned.forEach(range -> slots.set(range.first(), range.last() + 1));
        all = slots.cardinality() == Slots.COUNT;
    }

    /** Returns whether a command may run a script or function, including read-only ones and those in a transaction. */
    static boolean mayTakeLong(CommandSpec spec) {
        return spec.has(CommandFlag.NOSCRIPT)
                && (spec.has(CommandFlag.MOVABLEKEYS) || InternalCommand.EXEC_READ.is(spec.name()));
    }

    /** Sets the receiver of the messages that scripts publish. */
    void listener(ApplyListener to) {
        listener = to;
    }

    void watch(ScriptWatch by) {
        watch = by;
    }

    /**
     * Sets the current request, or null if this replica does not reply.
     *
     * @param logged whether all replicas run the command
     */
    void answers(@Nullable Request request, boolean logged) {
        // A command of a run calls no script, and is too short to pay for the collector's write barrier.
        answered = request != null && request.isInRun() ? null : request;
        fromLog = logged;
        followsLeader = false;
        deposed = false;
    }

    /** Sets the current request to a read that can be retried on another replica. */
    void answersRead(Request request) {
        answers(request, false);
        followsLeader = !request.followerMayServe();
    }

    /**
     * Returns whether a busy script of the current read was aborted because this replica no longer leads. The read must
     * be retried on the new leader, which is where frontends send SCRIPT KILL.
     */
    boolean wasDeposed() {
        return deposed;
    }

    @Override
    public void begins(RunningScript script) {
        if (watch != null) {
            watch.begins(script, fromLog);
        }
    }

    @Override
    public void onProgress(RunningScript script) {
        if (watch != null) {
            deposed |= followsLeader && watch.isBusyAlone() && !watch.leads();
            if (deposed) {
                throw new LimitExceeded("the leader has changed");
            }
            watch.onProgress(script);
        }
    }

    @Override
    public void willWrite(RunningScript script) {
        if (watch != null) {
            watch.willWrite(script);
        }
    }

    @Override
    public boolean mayGrow(RunningScript script, long times, long bytes) {
        return watch != null && watch.mayGrow(script, times, bytes);
    }

    @Override
    public void ask(RunningScript script, long call, Args args, RespWriter reply) {
        Supplier<byte[]> own = () -> {
            RespWriter answer = new RespWriter(1024).protocol(reply.protocol());
            messages.answer(args, answer);
            return answer.copy();
        };
        byte[] answer = watch == null ? own.get() : watch.answer(script, call, own);
        reply.raw(answer, 0, answer.length);
    }

    @Override
    public byte[] leaderReply(RunningScript script, long call, byte[] own) {
        return watch == null ? own : watch.answer(script, call, () -> own);
    }

    @Override
    public void ended() {
        if (watch != null) {
            watch.ended();
        }
    }

    private void denied(Denial.Reason reason, String object, String user) {
        Request request = answered;
        if (request == null) {
            return;
        }
        try {
            messages.denied(reason, object, user, request.clientId());
        } catch (RuntimeException bug) {
            LOG.error("cannot record a script's ACL denial in the ACL log", bug);
        }
    }

    /** Sets the slot states, which replace the initial slots after the first migration. */
    void slots(SlotStates now) {
        states = now;
    }

    @Override
    public boolean owns(int slot) {
        return states.version() == 0 ? slots.get(slot) : states.holds(slot);
    }

    @Override
    public boolean ownsAll() {
        return states.version() == 0 ? all : states.holdsAll();
    }

    @Override
    public void called(Command command, int database, Args args, RespWriter reply) {
        if (answered != null) {
            boolean failed = reply.length() > 0 && reply.array()[0] == '-';
            messages.called(answered.clientId(), database, args, failed);
            if (failed) {
                messages.erred(reply.array(), 0, reply.length(), 1);
            }
        }
    }

    @Override
    public void refused(Args args, String line) {
        if (answered != null) {
            byte[] reply = line.getBytes(StandardCharsets.ISO_8859_1);
            messages.refused(args);
            messages.erred(reply, 0, reply.length, 1);
        }
    }

    @Override
    public void repliesKnownError(RespWriter reply, int from) {
        if (answered != null && reply.isInArray()) {
            messages.erred(reply.array(), from, reply.length() - from, -1);
        }
    }

    @Override
    public void publish(boolean shard, byte[] channel, byte[] message) {
        try {
            listener.published(shard, channel, message);
        } catch (RuntimeException bug) {
            // The failure is local to this replica, so the script must not observe the failure.
            LOG.error("PUBLISH from a script failed", bug);
        }
    }

    @Override
    public int subscribers(boolean shard, byte[] channel) {
        return messages.subscribers(shard, channel);
    }

    @Override
    public Scripting.Rights rights(String user, String rights) {
        return users.of(user, rights);
    }

    @Override
    public void log(int level, String line) {
        switch (level) {
            case 0 -> LOG.debug("{}", line);
            case 1, 2 -> LOG.info("{}", line);
            default -> LOG.warn("{}", line);
        }
    }
}
