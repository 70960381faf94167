package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.BLOCKING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.state.Waiters;
import dev.balsa.node.state.Waiters.End;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;

/** Internal commands for blocked clients. */
final class WaitingCommands {
    /** A subcommand of BALSA. */
    static final Row UNBLOCK = write("unblock", 4, WaitingCommands::unblock, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc("7.2.0", "O(log(N)), N = blocked clients", "Unblocks a blocked client.");

    static final Row RECHECK = write("recheck", 2, WaitingCommands::recheck, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc(
                    "7.2.0",
                    "O(N), N = keys with blocked clients",
                    "Serves the blocked clients that wait for idle stream entries.");

    static final Row AWAIT = read("await", -4, WaitingCommands::await, BLOCKING, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .keys("RO", 3, -1, 1)
            .doc(
                    "7.2.0",
                    "O(N), N = keys",
                    "Blocks until one of the keys holds a list or sorted set, without removing anything.");

    private WaitingCommands() {}

    // BALSA AWAIT LIST | ZSET key [key ...]
    private static void await(Call call) {
        Args args = call.args();
        boolean list = args.is(2, "LIST");
        if (!list && !args.is(2, "ZSET")) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        for (int i = 3; i < args.count(); i++) {
            long ref = call.peek(i);
            if (ref != Keyspace.MISSING && call.db().type(ref) == (list ? ValueType.LIST : ValueType.ZSET)) {
                call.reply().integer(1);
                return;
            }
        }
        if (!call.waits(list ? Waiters.Kind.LIST : Waiters.Kind.ZSET, 3, args.count(), 0)) {
            call.reply().integer(0);
        }
    }

    // BALSA RECHECK
    private static void recheck(Call call) {
        if (call.supports(Feature.REDIS_8)) {
            call.state().waiters().recheckGroups();
        }
        call.reply().ok();
    }

    // BALSA UNBLOCK id TIMEOUT | ERROR | GONE
    private static void unblock(Call call) {
        if (!call.readsInteger(2)) {
            return;
        }
        for (End how : End.values()) {
            if (how != End.TERM && call.args().is(3, how.name())) {
                call.reply().integer(call.state().waiters().end(call.number(), how) ? 1 : 0);
                return;
            }
        }
        call.reply().error(CommandError.SYNTAX);
    }
}
