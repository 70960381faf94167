package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.raft.RaftFailure;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Tells requests why they were not carried out. Owned by the group's loop. */
final class Refusals {
    /** Of a group that follows another server. */
    static final String FOLLOWS = "READONLY You can't write against a read only replica.";

    private final GroupEnvironment environment;

    Refusals(GroupEnvironment environment) {
        this.environment = environment;
    }

    /** @param data the entry made of the batch's writes; null if it has none */
    void all(Batch batch, @Nullable ByteBuffer data, RaftFailure failure) {
        new BatchRefusal(batch, data, of(failure), failure).rejectAll();
    }

    /** One that has not been executed and never will be, whatever became of the entry that failed. */
    void one(Request request, Args args, RaftFailure failure) {
        request.notExecuted(of(failure), args);
    }

    /** @param leader Raft address of who leads, as far as is known */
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

    /**
     * Whether a group follows another server, and the command would change what is that one's: not those by which the
     * cluster keeps its own books.
     */
    static boolean isForSource(CommandSpec spec, Keyspace keyspace) {
        if (!keyspace.source().isFollowed() || !spec.isWrite()) {
            return false;
        }
        boolean own = spec.name().startsWith("balsa|");
        return !own || spec.name().startsWith("balsa|exec") || ScriptReach.runs(spec);
    }

    /** As {@link #isForSource}; then the command has its answer. */
    static boolean refusesForSource(CommandSpec spec, Call call) {
        boolean refused = isForSource(spec, call.keyspace());
        if (refused) {
            call.reply().error(FOLLOWS);
        }
        return refused;
    }

    /**
     * Tells a request that the group does not hold the slots of all its keys, or has lent some; false if neither is so.
     *
     * @param run what would run; {@code asked}: what the request has asked for
     * @param version of the slots for which it was looked at before
     */
    static boolean rejectIfNotOwned(Request request, Args run, Args asked, Keyspace keyspace, int version) {
        if (version == keyspace.slots().version() && keyspace.transactions().isEmpty()) {
            return false;
        }
        int slot = CommandSlots.barred(Commands.TABLE, run, keyspace, version);
        if (slot != CommandSlots.HERE) {
            boolean lent = keyspace.transactions().isLocked(slot);
            request.notExecuted(lent ? new Refusal.Busy(SlotLockQueue.LENT) : new Refusal.Moving(slot), asked);
        }
        return slot != CommandSlots.HERE;
    }

    /** Tells a request that its sender has ended; always true. */
    static boolean hasEnded(Request request, Args asked) {
        request.notExecuted(new Refusal.NotLeader(""), asked);
        return true;
    }

    /** No heap holds the reply. */
    static void tooLong(Request request) {
        if (request.spec().isWrite()) {
            request.outcomeUnknown("there is no memory for its reply");
        } else {
            error(request, "ERR the reply is longer than " + EntryRunner.READ_MAX_BYTES
                    + " bytes, a third of the node's heap");
        }
    }

    /** A write is longer than the limit. */
    static void tooLong(Request request, int bytes, int most) {
        error(request, "ERR command of " + bytes + " bytes is larger than command-max-bytes (" + most + ")");
    }

    /** Answers with an error. */
    static void error(Request request, String line) {
        byte[] bytes = ("-" + line + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
        request.reply(bytes, 0, bytes.length);
    }
}
