package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SessionTable;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/*
 * What a front's link says to a group whose writes it numbers, which Senders explains:
 *
 *     BALSA SENDER OPEN id protocol     OK
 *     BALSA SENDER OPENONE id protocol  OK; the link has one write at a time
 *     BALSA SENDER HEARD id number      OK; replies up to this one need not be kept
 *     BALSA SENDER RESUME id from       forgotten, then number and reply (nil: not kept) of each write that has run
 *                                       from this number on; nil: nothing is known of the sender
 */

/** How fronts number their writes. Stateless. */
final class ClientSessionCommands {
    /** A subcommand of BALSA. */
    static final Row SESSION = write("sender", 5, ClientSessionCommands::session, NOSCRIPT, NO_MULTI).of("server")
            .internal().requires(Feature.SESSIONS)
            .doc("7.2.0", "O(N), N = replies kept", "Has a group keep what the writes of a link were answered.");

    private ClientSessionCommands() {}

    private static void session(Call call) {
        Args args = call.args();
        long id = args.number(3);
        long number = args.number(4);
        ReplicaState state = call.state();
        if (id == 0 || id == Long.MIN_VALUE || number < 0) {
            call.reply().error(CommandError.SYNTAX);
        } else if (args.is(2, "OPEN") || args.is(2, "OPENONE")) {
            if (state.sessions().open(id, number == 3 ? 3 : 2, state.keyspace().logMillis())) {
                if (args.is(2, "OPENONE")) {
                    Objects.requireNonNull(state.sessions().find(id)).oneAtATime();
                }
                call.reply().ok();
            } else {
                call.reply().error("ERR there was a sender with this id");
            }
        } else if (args.is(2, "HEARD")) {
            SessionTable.Session sender = state.sessions().find(id);
            if (sender != null) {
                sender.acknowledge(number);
            }
            call.reply().ok();
        } else if (args.is(2, "RESUME")) {
            resume(call, id, number);
        } else {
            call.reply().error(CommandError.SYNTAX);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Ran(long number, byte @Nullable [] reply) {}

    private static void resume(Call call, long id, long from) {
        ReplicaState state = call.state();
        SessionTable senders = state.sessions();
        for (long waiter : senders.waitersOf(id)) {
            state.waiters().end(waiter, Waiters.End.GONE);
        }
        List<Ran> all = new ArrayList<>();
        long forgotten = senders.resume(id, from, state.keyspace().logMillis(),
                (number, reply) -> all.add(new Ran(number, reply)));
        if (forgotten < 0) {
            call.reply().nilArray();
            return;
        }
        call.reply().array(1 + 2L * all.size());
        call.reply().integer(forgotten);
        for (Ran one : all) {
            call.reply().integer(one.number);
            if (one.reply == null) {
                call.reply().nil();
            } else {
                call.reply().bulk(one.reply);
            }
        }
    }
}
