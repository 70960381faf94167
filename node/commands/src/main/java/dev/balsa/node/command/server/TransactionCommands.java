package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.ALLOW_BUSY;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.command.CommandFlag.SKIP_SLOWLOG;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Execution;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;

/**
 * Transactions. The frontend serves the client commands and queues the transaction; groups see only the subcommands of
 * BALSA. The methods are in the order of the table.
 */
public final class TransactionCommands {
    public static final List<Command> TABLE = table(
            elsewhere("multi", 1, NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY)
                    .group("transactions")
                    .acl("transaction")
                    .doc("1.2.0", "O(1)", "Starts a transaction. Commands are queued until EXEC."),
            elsewhere("exec", 1, NOSCRIPT, LOADING, STALE, SKIP_SLOWLOG)
                    .group("transactions")
                    .acl("transaction")
                    .doc("1.2.0", "depends on the commands", "Runs the commands queued since MULTI atomically."),
            elsewhere("discard", 1, NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY)
                    .group("transactions")
                    .acl("transaction")
                    .doc("2.0.0", "O(N), N = commands queued", "Discards the commands queued since MULTI."),
            elsewhere("watch", -2, NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY)
                    .group("transactions")
                    .acl("transaction")
                    .keys("RO", 1, -1, 1)
                    .syntax("key...")
                    .doc(
                            "2.2.0",
                            "O(N), N = keys",
                            "Watches keys, so that the next EXEC is aborted if any of them changes."),
            elsewhere("unwatch", 1, NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY)
                    .group("transactions")
                    .acl("transaction")
                    .doc("2.2.0", "O(1)", "Stops watching all keys."));

    // Internal subcommands of BALSA, sent by frontends to groups.
    static final Row EXEC = write("exec", -3, call -> exec(call, false), NOSCRIPT, NO_MULTI, DENYOOM)
            .of("server")
            .internal()
            .doc("7.2.0", "depends on the commands", "Runs the commands of a transaction.");
    static final Row EXECFREE = write("execfree", -3, call -> exec(call, false), NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc(
                    "7.2.0",
                    "depends on the commands",
                    "Runs the commands of a transaction that needs no additional memory.");
    static final Row EXECREAD = read("execread", -3, call -> exec(call, true), NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc("7.2.0", "depends on the commands", "Runs the commands of a read-only transaction.");
    static final Row WATCH = write("watch", -3, TransactionCommands::watch, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc("7.2.0", "O(N), N = keys", "Marks keys as watched and returns the IDs of the marks.");
    static final Row UNWATCH = write("unwatch", -5, TransactionCommands::unwatch, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc("7.2.0", "O(N), N = keys", "Removes a watcher from watch marks.");

    private static final String MALFORMED = "ERR malformed transaction";

    private TransactionCommands() {}

    // BALSA EXEC watched [database key id ...] [database words word ...]
    private static void exec(Call call, boolean reads) {
        Transaction transaction = new Transaction();
        RespWriter reply = call.reply();
        boolean good = transaction.open(call.args(), call.keyspace().databases());
        if (!good || reads && call.args().text(2).charAt(0) != '0') {
            reply.error(MALFORMED);
            return;
        }
        if (!transaction.admits(call.state())) {
            reply.nilArray();
            return;
        }
        Args args = new Args();
        Call inner = new Call(call.state(), args, reply, call.context());
        reply.array(transaction.commands());
        for (long k = 1; transaction.next(args); k++) {
            run(inner.next(transaction.database(), Transaction.seedOf(call.seed(), k)), reads);
            // Blocked clients are served at the end, but in the order in which the keys became ready.
            call.state().markReadyKeys();
        }
    }

    /** Runs one command of the transaction. Its failure does not stop the others. */
    private static void run(Call inner, boolean reads) {
        Command command = Transaction.find(inner.context().commands(), inner.args(), reads);
        if (command == null) {
            inner.reply().error("ERR '" + inner.args().text(0) + "' cannot run in a transaction");
            return;
        }
        Execution.run(command, inner);
        inner.keyspace().tier().relieve(null);
    }

    // BALSA WATCH key [key ...]
    private static void watch(Call call) {
        Args args = call.args();
        call.reply().array(args.count() - 2L);
        for (int i = 2; i < args.count(); i++) {
            call.reply()
                    .integer(call.state().watch(call.databaseIndex(), args.array(), args.offset(i), args.length(i)));
        }
    }

    // BALSA UNWATCH database key id [database key id ...]
    private static void unwatch(Call call) {
        Args args = call.args();
        if ((args.count() - 2) % 3 != 0) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        for (int i = 2; i < args.count(); i += 3) {
            if (!call.readsInt(i)) {
                return;
            }
            int database = (int) call.number();
            if (!call.readsInteger(i + 2)) {
                return;
            }
            call.state().marks().leave(database, args.array(), args.offset(i + 1), args.length(i + 1), call.number());
        }
        call.reply().ok();
    }
}
