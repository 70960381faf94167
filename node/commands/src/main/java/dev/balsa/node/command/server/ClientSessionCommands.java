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
import dev.balsa.proto.internal.SessionMessages;
import dev.balsa.proto.internal.SessionMessages.Recovered;
import dev.balsa.proto.internal.SessionMessages.Verb;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/** Executes the {@link SessionMessages} in the state machine. {@link SessionTable} explains the protocol. */
final class ClientSessionCommands {
    /** A subcommand of BALSA. */
    static final Row SESSION = write("sender", 5, ClientSessionCommands::session, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .requires(Feature.SESSIONS)
            .doc(
                    "7.2.0",
                    "O(N), N = cached replies",
                    "Opens, acknowledges or recovers a client session, which caches the replies to writes.");

    private ClientSessionCommands() {}

    private static void session(Call call) {
        Args args = call.args();
        long id = args.number(3);
        long number = args.number(4);
        ReplicaState state = call.state();
        if (id == 0 || id == Long.MIN_VALUE || number < 0) {
            call.reply().error(CommandError.SYNTAX);
        } else if (Verb.opens(args)) {
            if (state.sessions().open(id, number == 3 ? 3 : 2, state.steadyMillis())) {
                if (Verb.OPEN_SERIAL.is(args)) {
                    Objects.requireNonNull(state.sessions().find(id)).oneAtATime();
                }
                call.reply().ok();
            } else {
                call.reply().error("ERR there was a sender with this id");
            }
        } else if (Verb.ACKNOWLEDGE.is(args)) {
            SessionTable.Session sender = state.sessions().find(id);
            if (sender != null) {
                sender.acknowledge(number);
            }
            call.reply().ok();
        } else if (Verb.RECOVER.is(args)) {
            resume(call, id, number);
        } else {
            call.reply().error(CommandError.SYNTAX);
        }
    }

    private static void resume(Call call, long id, long from) {
        ReplicaState state = call.state();
        SessionTable senders = state.sessions();
        for (long waiter : senders.waitersOf(id)) {
            state.waiters().end(waiter, Waiters.End.GONE);
        }
        SequencedMap<Long, Optional<byte[]>> replies = new LinkedHashMap<>();
        long forgotten = senders.resume(
                id, from, state.steadyMillis(), (number, reply) -> replies.put(number, Optional.ofNullable(reply)));
        if (forgotten < 0) {
            call.reply().nilArray();
            return;
        }
        new Recovered(forgotten, replies).encode(call.reply());
    }
}
