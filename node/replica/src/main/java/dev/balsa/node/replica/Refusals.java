package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.raft.RaftFailure;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fails requests with the reason why they were not executed. Owned by the group's loop. */
final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    private final GroupEnvironment environment;

    Refusals(GroupEnvironment environment) {
        this.environment = environment;
    }

    /** @param data the entry that holds the batch's writes, or null if there are none */
    void all(Batch batch, @Nullable ByteBuffer data, RaftFailure failure) {
        new BatchRefusal(batch, data, of(failure), failure).rejectAll();
    }

    /** Fails a request that was not and will not be executed, whatever the outcome of the failed entry. */
    void one(Request request, Args args, RaftFailure failure) {
        request.notExecuted(of(failure), args);
    }

    /** @param leader the Raft address of the leader, if known */
    void notLeader(Request request, Args args, @Nullable String leader) {
        request.notExecuted(new Refusal.NotLeader(environment.clusterAddress(leader)), args);
    }

    private Refusal of(RaftFailure failure) {
        return switch (failure) {
            case RaftFailure.NotLeader(var leader) -> new Refusal.NotLeader(environment.clusterAddress(leader));
            case RaftFailure.Busy(var reason) -> new Refusal.Busy(reason);
            case RaftFailure.Closed(var reason) ->
                new Refusal.Unavailable("MISCONF Errors writing to the AOF file: " + reason);
            case RaftFailure.OutcomeUnknown _ -> new Refusal.NotLeader("");
        };
    }

    /** Rejects a read on a link whose session has expired or ended. It would overtake the link's refused writes. */
    static boolean rejectIfSessionEnded(Request request, Args args, ReplicaState state) {
        boolean ended = request.sessionId() != 0 && state.sessions().find(request.sessionId()) == null;
        if (ended) {
            request.notExecuted(new Request.Refusal.NotLeader(""), args);
        }
        return ended;
    }

    /** Rejects a request unless the group holds the slots of all its keys and none of them is locked. */
    static boolean rejectIfNotOwned(Request request, Args args, ReplicaState state) {
        if (request.onlySlot() != SlotMap.NONE
                && state.slots().holds(request.onlySlot())
                && state.transactions().isEmpty()) {
            return false;
        }
        int absent = request.assumesOneGroup() ? state.slots().firstAbsent() : Slots.COUNT;
        int slot = absent < Slots.COUNT ? absent : CommandSlots.barred(Commands.TABLE, args, state, 0);
        if (slot != CommandSlots.HERE) {
            slotUnavailable(request, args, state, slot);
        }
        return slot != CommandSlots.HERE;
    }

    static void slotUnavailable(Request request, Args args, ReplicaState state, int slot) {
        boolean locked = state.transactions().isLocked(slot);
        request.notExecuted(locked ? new Refusal.Busy(SlotLockQueue.LOCKED) : new Refusal.Migrating(slot), args);
    }

    /** Rejects a write that exceeds the size limit. */
    static void tooLong(Request request, int bytes, int most) {
        error(request, "ERR command of " + bytes + " bytes is larger than command-max-bytes (" + most + ")");
    }

    /** Reports an unknown outcome after an internal error, unless the request has been answered. */
    static void giveUp(Request request, String reason) {
        try {
            request.outcomeUnknown(reason);
        } catch (IllegalStateException answered) {
            LOG.debug("the failed request had already been answered", answered);
        }
    }

    /** Replies with an error. */
    static void error(Request request, String line) {
        byte[] bytes = ("-" + line + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
        request.reply(bytes, 0, bytes.length);
    }
}
