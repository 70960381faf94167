package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.internal.TransactionMessages.VALUE_WORDS;
import static dev.balsa.proto.internal.TransactionMessages.number;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.command.call.Execution;
import dev.balsa.node.command.call.RemoteKeyRules;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.command.call.ValueCopies;
import dev.balsa.node.command.script.DryRun;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.state.Branches;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.node.state.TransactionTable.Outcome;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.internal.TransactionMessages;
import dev.balsa.proto.internal.TransactionMessages.BranchPrepare;
import dev.balsa.proto.internal.TransactionMessages.Change;
import dev.balsa.proto.internal.TransactionMessages.Prepare;
import dev.balsa.proto.internal.TransactionMessages.Scope;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.resp.RespWriter;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Executes the {@link TransactionMessages} in the state machine. {@link TransactionTable} explains the protocol. */
final class TwoPhaseCommitCommands {
    static final Row PREPARE = write("lend", -8, call -> run(call, TwoPhaseCommitCommands::prepare), NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .requires(Feature.TRANSACTIONS)
            .doc(
                    "7.2.0",
                    "O(N), N = bytes",
                    "Prepares a cross-group transaction in a participant: locks and reads its keys.");
    static final Row PEEK = read("peek", -3, TwoPhaseCommitCommands::peek, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc("7.2.0", "depends on the command", "Runs a read in a participant whose slots are all locked.");
    static final Row COMMIT = write(
                    "settle", -10, call -> run(call, TwoPhaseCommitCommands::commit), NOSCRIPT, NO_MULTI, DENYOOM)
            .of("server")
            .internal()
            .requires(Feature.TRANSACTIONS)
            .doc(
                    "7.2.0",
                    "depends on the command",
                    "Commits a cross-group transaction in its coordinator by running the command.");
    static final Row SETTLEFREE = write(
                    "settlefree", -10, call -> run(call, TwoPhaseCommitCommands::commit), NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .requires(Feature.TRANSACTIONS)
            .doc(
                    "7.2.0",
                    "depends on the command",
                    "Commits like SETTLE, for a command that needs no additional memory.");
    static final Row RETURN = write(
                    "return", -3, call -> run(call, TwoPhaseCommitCommands::release), NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc(
                    "7.2.0",
                    "O(N), N = bytes",
                    "Applies the changes of a cross-group transaction in a participant and releases its locks.");
    static final Row OUTCOME = write(
                    "outcome", -3, call -> run(call, TwoPhaseCommitCommands::outcome), NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc(
                    "7.2.0",
                    "O(N), N = bytes",
                    "Returns the outcome of a cross-group transaction, or aborts it if it has not committed.");
    static final Row COMMITTED = write(
                    "settled", -2, call -> run(call, TwoPhaseCommitCommands::committed), NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .requires(Feature.TRANSACTIONS)
            .doc(
                    "7.2.0",
                    "O(N), N = commands",
                    "Discards the records of transactions that all participants have released.");
    static final Row BRANCH_PREPARE = withBranches("prepare", TwoPhaseCommitCommands::prepareBranch, DENYOOM)
            .doc("7.4.0", "O(N), N = bytes", "Prepares like LEND, and stores the participant's own commands.");
    static final Row BRANCH_PREPARE_FREE = withBranches("preparefree", TwoPhaseCommitCommands::prepareBranch)
            .doc("7.4.0", "O(N), N = bytes", "Prepares like PREPARE, for commands that need no additional memory.");
    static final Row BRANCH_COMMIT = withBranches("commit", TwoPhaseCommitCommands::commit, DENYOOM)
            .doc("7.4.0", "depends on the commands", "Commits like SETTLE, for participants with their own commands.");
    static final Row BRANCH_COMMIT_FREE = withBranches("commitfree", TwoPhaseCommitCommands::commit)
            .doc(
                    "7.4.0",
                    "depends on the commands",
                    "Commits like COMMIT, for commands that need no additional memory.");

    private static final String FOLLOWING = ErrorCode.NO_TRANSACTIONS.line("the cluster follows another server");
    private static final byte[] PLACEHOLDER = DumpPayload.ofEmptyString();

    private TwoPhaseCommitCommands() {}

    private static Row withBranches(String name, Command.Body body, CommandFlag... flags) {
        CommandFlag[] all =
                Stream.concat(Stream.of(NOSCRIPT, NO_MULTI), Stream.of(flags)).toArray(CommandFlag[]::new);
        return write(name, -13, call -> run(call, body), all)
                .of("server")
                .internal()
                .requires(Feature.TRANSACTION_BRANCHES);
    }

    private static void run(Call call, Command.Body body) {
        int from = call.reply().length();
        try {
            body.run(call);
        } catch (IllegalArgumentException malformed) {
            call.reply().truncate(from);
            call.reply().error("ERR " + malformed.getMessage());
        }
    }

    private static long id(Call call) {
        return number(call.args(), 2, Long.MAX_VALUE);
    }

    // -- participant ----------------------------------------------------------------------------------------------

    private static void prepare(Call call) {
        Prepare prepare = Prepare.decode(call.args());
        int from = Prepare.firstKey(call.args());
        if (from == 0) {
            throw new IllegalArgumentException("malformed loan");
        }
        if (!tryLock(call, prepare)) {
            return;
        }
        if (prepare.scope() == Scope.NAMES) {
            replyPlaceholders(call, from);
        } else {
            replyValues(call, from, prepare.maxBytes());
        }
    }

    private static void prepareBranch(Call call) {
        BranchPrepare message = BranchPrepare.decode(call.args());
        Transaction commands = new Transaction();
        if (message == null
                || !commands.open(message.commands(), call.keyspace().databases())) {
            throw new IllegalArgumentException("malformed transaction branch");
        }
        Prepare prepare = Prepare.decode(message.prepare());
        if (DryRun.isNeeded(call.with(message.commands()))) {
            call.reply().error(ErrorCode.UNDECLARED_KEYS.line("a script may need keys of other groups"));
        } else if (tryLock(call, prepare)) {
            List<Branches.ExpiringKey> watched = BranchExecution.expiringWatches(call);
            if (commands.commands() > 0) {
                call.state()
                        .branches()
                        .prepare(
                                prepare.id(),
                                new Branches.Branch(message.commands().laidOut(), message.protocol(), watched));
            }
            call.reply().array(2);
            call.reply()
                    .integer(watched.stream()
                            .mapToLong(Branches.ExpiringKey::dueMillis)
                            .min()
                            .orElse(Long.MAX_VALUE));
            replyValues(call.with(message.prepare()), Prepare.firstKey(message.prepare()), prepare.maxBytes());
        }
    }

    /** Checks the watches of a prepare and locks its slots. Replies only if it returns false. */
    private static boolean tryLock(Call call, Prepare prepare) {
        ReplicaState state = call.state();
        if (state.source().isFollowed()) {
            call.reply().error(FOLLOWING);
            return false;
        }
        if (!areUnchanged(call.args(), Prepare.firstKey(call.args()), state)) {
            call.reply().nilArray();
            return false;
        }
        BitSet slots = CommandSlots.named(call.context().commands(), call.args());
        if (prepare.scope() == Scope.ALL) {
            slots.set(0, TransactionTable.WHOLE + 1);
        }
        var terms = new TransactionTable.Terms(prepare.coordinator(), prepare.timeoutMillis());
        if (!state.transactions().prepare(prepare.id(), terms, slots)) {
            call.reply().error("TRYAGAIN the keys are lent");
            return false;
        }
        return true;
    }

    /** The command overwrites the keys, but its keyspace events depend on which of them exist. */
    private static void replyPlaceholders(Call call, int from) {
        Args args = call.args();
        RespWriter reply = call.reply();
        int mark = reply.arrayLater();
        int words = 0;
        for (int i = from; i < args.count(); i++) {
            if (call.peek(i) != Keyspace.MISSING) {
                reply.bulk(call.databaseIndex());
                reply.bulk(args, i);
                reply.bulk(0);
                reply.bulk(PLACEHOLDER);
                words += VALUE_WORDS;
            }
        }
        reply.arrayLength(mark, words);
    }

    private static void replyValues(Call call, int from, int most) {
        Args args = call.args();
        RespWriter reply = call.reply();
        int mark = reply.arrayLater();
        int words = 0;
        int left = most;
        for (int i = from; i < args.count(); i++) {
            for (int index = 0; index < call.keyspace().databases(); index++) {
                Database database = call.keyspace().database(index);
                long ref = database.find(args.array(), args.offset(i), args.length(i));
                if (ref == Keyspace.MISSING) {
                    continue;
                }
                byte[] value = ValueCopies.encodeWithStatistics(call, database, ref, left);
                if (value == null || value.length > left) {
                    reply.truncate(mark);
                    reply.error(ErrorCode.TOO_LARGE.line(RemoteKeyRules.tooLarge(call, args.copy(i), left)));
                    return;
                }
                left -= value.length;
                reply.bulk(index);
                reply.bulk(args, i);
                reply.bulk(database.expireAtMillis(ref));
                reply.bulk(value);
                words += VALUE_WORDS;
            }
        }
        reply.arrayLength(mark, words);
    }

    private static void peek(Call call) {
        Args words = RequestBytes.slice(call.args(), 2, call.args().count());
        Command command = Transaction.find(call.context().commands(), words, true);
        if (command == null) {
            call.reply().error("ERR '" + words.text(0) + "' is no read");
        } else {
            Execution.run(command, call.with(words));
        }
    }

    /** Checks the watched keys. The watches are kept; the client removes them when the transaction ends. */
    private static boolean areUnchanged(Args args, int to, ReplicaState state) {
        boolean unchanged = true;
        for (int i = Prepare.MARKS_AT; i < to; i += 3) {
            int database = (int) number(args, i, state.keyspace().databases() - 1L);
            long mark = number(args, i + 2, Long.MAX_VALUE);
            unchanged &= state.marks()
                    .holds(
                            database,
                            args.array(),
                            args.offset(i + 1),
                            args.length(i + 1),
                            mark,
                            state.keyspace().logMillis());
        }
        return unchanged;
    }

    private static void release(Call call) {
        Args args = call.args();
        ReplicaState state = call.state();
        if ((args.count() - 3) % VALUE_WORDS != 0) {
            throw new IllegalArgumentException("malformed return");
        }
        long id = id(call);
        if (!state.transactions().release(id)) {
            BranchExecution.replyAgain(call, id);
            return;
        }
        Branches.Branch branch = state.branches().remove(id);
        boolean runsBranch = TransactionMessages.runsBranch(args);
        // The branch runs first, because its keyspace events would otherwise include the keys of the copies.
        if (runsBranch && branch != null) {
            BranchExecution.run(call, id, branch);
        } else {
            call.reply().integer(1);
        }
        int end = args.count() - (runsBranch ? VALUE_WORDS : 0);
        int at = 3;
        for (; at < end && args.number(at + 2) == TransactionTable.COMMAND; at += VALUE_WORDS) {
            repeat(call, (int) number(args, at, state.keyspace().databases() - 1L), args.copy(at + 3));
        }
        state.transactions().remoteKeys().begin();
        CrossGroupExecution.put(call, at, end);
        state.transactions().remoteKeys().end();
        // A key that the command has created and deleted again has changed too.
        for (; at < end && call.supports(Feature.TRANSACTION_BRANCHES); at += VALUE_WORDS) {
            state.marks().changed((int) args.number(at), args.array(), args.offset(at + 1), args.length(at + 1));
        }
        if (state.transactions().takePassedOver()) {
            state.waiters().recheckAll();
        }
        state.readers().recheckAll();
    }

    /** Repeats a command on whole databases that the coordinator has run, and discards its reply. */
    private static void repeat(Call call, int database, byte[] text) {
        Args words = new Args();
        boolean decoded = RespArrays.decode(text, 0, text.length, words) == text.length;
        Command command = decoded ? Transaction.find(call.context().commands(), words, false) : null;
        if (command != null) {
            int from = call.reply().length();
            Execution.run(command, call.with(words).next(database, call.seed()));
            call.reply().truncate(from);
        }
    }

    // -- coordinator ----------------------------------------------------------------------------------------------

    private static void commit(Call call) {
        Args args = call.args();
        ReplicaState state = call.state();
        TransactionTable transactions = state.transactions();
        long id = id(call);
        CommitRequest commitRequest = CommitRequest.of(args, state.keyspace().databases());
        long began = number(args, 3, Long.MAX_VALUE);
        int protocol = (int) number(args, 4, 3);
        if (state.source().isFollowed()) {
            call.reply().error(FOLLOWING);
            return;
        }
        // Keys that are being imported could not be distinguished from the remote keys of their slot.
        boolean mixed =
                !commitRequest.wholes().isEmpty() && state.slots().coming().intersects(commitRequest.slots());
        if (mixed || state.slots().isEnded() || !transactions.mayCommit(id, began, state.steadyMillis())) {
            call.reply().error(ErrorCode.ABORTED.line("the keys were given back"));
            return;
        }
        if (commitRequest.watchesEndMillis() <= state.keyspace().logMillis()) {
            call.reply().nilArray();
            return;
        }
        call.reply().protocol(protocol);
        Outcome outcome = new CrossGroupExecution(call, commitRequest).run();
        if (outcome != null) {
            transactions.commit(id, outcome);
        }
    }

    private static void outcome(Call call) {
        TransactionTable transactions = call.state().transactions();
        long began = call.args().count() > 3 ? number(call.args(), 3, Long.MAX_VALUE) : Long.MAX_VALUE;
        @Nullable Outcome outcome = transactions.outcome(id(call), call.state().steadyMillis());
        if (outcome == null && transactions.mayHaveForgotten(began)) {
            call.reply().error(ErrorCode.OUTCOME_EXPIRED.line("it is too long ago"));
            return;
        }
        if (outcome == null) {
            call.reply().nilArray();
            return;
        }
        call.reply().array(2);
        byte[] reply = outcome.reply();
        if (reply == null) {
            call.reply().error(ErrorCode.REPLY_DROPPED.line("is longer than is kept"));
        } else {
            call.reply().raw(reply, 0, reply.length);
        }
        Change.encode(outcome.changes(), call.reply());
    }

    private static void committed(Call call) {
        Args args = call.args();
        TransactionTable transactions = call.state().transactions();
        transactions.see();
        if (args.count() == 4 && args.is(2, TransactionMessages.KEEP_REPLY)) {
            transactions.keepReply(number(args, 3, Long.MAX_VALUE), call.state().steadyMillis());
        } else {
            for (int i = 2; i < args.count(); i++) {
                long id = number(args, i, Long.MAX_VALUE);
                transactions.forget(id);
                call.state().branches().forget(id);
            }
        }
        call.reply().integer(call.state().steadyMillis());
    }
}
