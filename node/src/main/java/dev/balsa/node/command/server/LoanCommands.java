package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.command.call.Settlement.VALUE_WORDS;
import static dev.balsa.node.command.call.Settlement.number;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.command.call.Execution;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.command.call.Settlement;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.engine.shared.Guests;
import dev.balsa.node.engine.shared.Loans;
import dev.balsa.node.engine.shared.Loans.Change;
import dev.balsa.node.engine.shared.Loans.Outcome;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/*
 * A command whose keys belong to several groups, as Loans explains:
 *
 *     to each lender  BALSA LEND id home most watched (database key mark) * watched key ...
 *                         (database key deadline value) of what is there; nil: a watched key has changed
 *     to the home     BALSA SETTLE id began protocol keys values (lender key) * keys
 *                                  (database key deadline value) * values command ...
 *                         the command's reply, and (lender database key deadline value) of each lent key that it has
 *                         changed; an empty value: it is gone. SETTLEFREE: the command needs no memory
 *     to each lender  BALSA RETURN id (database key deadline value) ...        1, or 0: it has them back already
 *     to the home     BALSA OUTCOME id       as SETTLE has replied; nil: the command has not run, and never will
 *                     BALSA SETTLED id ...   forgets commands whose lenders have all back; replies the log's time
 *
 * `began` is that time, from before the first LEND. Where a group cannot do it the error is NOLOAN, and nothing has
 * happened.
 */

/** How a command runs whose keys belong to several groups. Stateless. */
final class LoanCommands {
    static final Row LEND = write("lend", -7, call -> run(call, LoanCommands::lend), NOSCRIPT, NO_MULTI).of("server")
            .internal()
            .doc("7.2.0", "O(N), N = bytes", "Lends keys to a command that runs in another group.");
    static final Row SETTLE = write("settle", -8, call -> run(call, LoanCommands::settle), NOSCRIPT, NO_MULTI, DENYOOM)
            .of("server").internal()
            .doc("7.2.0", "that of the command", "Runs a command with keys that other groups have lent.");
    static final Row SETTLEFREE = write("settlefree", -8, call -> run(call, LoanCommands::settle), NOSCRIPT, NO_MULTI)
            .of("server").internal()
            .doc("7.2.0", "that of the command", "As SETTLE, for a command that needs no memory.");
    static final Row RETURN = write("return", -3, call -> run(call, LoanCommands::giveBack), NOSCRIPT, NO_MULTI)
            .of("server").internal()
            .doc("7.2.0", "O(N), N = bytes", "Gives a group back what it has lent.");
    static final Row OUTCOME = write("outcome", 3, call -> run(call, LoanCommands::outcome), NOSCRIPT, NO_MULTI)
            .of("server").internal()
            .doc("7.2.0", "O(N), N = bytes", "Says what became of a command, or that it will never run.");
    static final Row SETTLED = write("settled", -2, call -> run(call, LoanCommands::settled), NOSCRIPT, NO_MULTI)
            .of("server").internal()
            .doc("7.2.0", "O(N), N = commands", "Forgets commands whose keys are all back.");

    private static final String NOLOAN = "NOLOAN ";

    private LoanCommands() {}

    private static void run(Call call, Command.Body body) {
        try {
            body.run(call);
        } catch (IllegalArgumentException malformed) {
            call.reply().error("ERR " + malformed.getMessage());
        }
    }

    private static long id(Call call) {
        return number(call.args(), 2, Long.MAX_VALUE);
    }

    // -- the lender -----------------------------------------------------------------------------------------------

    private static void lend(Call call) {
        Args args = call.args();
        Keyspace keyspace = call.keyspace();
        long id = id(call);
        int home = (int) number(args, 3, Integer.MAX_VALUE);
        int most = (int) number(args, 4, Integer.MAX_VALUE);
        int from = CommandSlots.keysOfLoan(args);
        if (from == 0) {
            throw new IllegalArgumentException("malformed loan");
        }
        if (keyspace.source().isFollowed()) {
            call.reply().error(NOLOAN + "the cluster follows another server");
            return;
        }
        if (!areUnchanged(args, from, keyspace)) {
            call.reply().nilArray();
            return;
        }
        BitSet slots = new BitSet();
        RespWriter values = new RespWriter(256);
        int words = 0;
        for (int i = from; i < args.count(); i++) {
            slots.set(Slots.slot(args, i));
            for (int database = 0; database < keyspace.databases(); database++) {
                int ref = keyspace.database(database).find(args.array(), args.offset(i), args.length(i));
                if (ref != Keyspace.MISSING) {
                    byte[] value = DumpPayload.dump(keyspace.database(database), ref, most - values.length());
                    if (value == null || value.length > most - values.length()) {
                        call.reply().error("ERR the value of '" + args.text(i) + "' would have to go to another group,"
                                + " and is larger than loan-max-bytes allows: give keys that are used together a hash"
                                + " tag, as in {user1}:name");
                        return;
                    }
                    values.bulk(database);
                    values.bulk(args, i);
                    values.bulk(keyspace.database(database).deadlineMillis(ref));
                    values.bulk(value);
                    words += VALUE_WORDS;
                }
            }
        }
        if (keyspace.loans().lend(id, home, slots)) {
            call.reply().array(words);
            call.reply().raw(values.array(), 0, values.length());
        } else {
            call.reply().error("TRYAGAIN the keys are lent");
        }
    }

    /** The watchers stay: their client leaves when all is over. */
    private static boolean areUnchanged(Args args, int to, Keyspace keyspace) {
        boolean unchanged = true;
        for (int i = 6; i < to; i += 3) {
            int database = (int) number(args, i, keyspace.databases() - 1L);
            long mark = number(args, i + 2, Long.MAX_VALUE);
            unchanged &= keyspace.marks().holds(database, args.array(), args.offset(i + 1), args.length(i + 1), mark,
                    keyspace.logMillis());
        }
        return unchanged;
    }

    private static void giveBack(Call call) {
        Args args = call.args();
        Keyspace keyspace = call.keyspace();
        if ((args.count() - 3) % VALUE_WORDS != 0) {
            throw new IllegalArgumentException("malformed return");
        }
        if (!keyspace.loans().giveBack(id(call))) {
            call.reply().integer(0);
            return;
        }
        keyspace.loans().guests().begin();
        put(args, 3, args.count(), keyspace);
        keyspace.loans().guests().end();
        if (keyspace.loans().takePassedOver()) {
            keyspace.waiters().lookAgain();
        }
        keyspace.readers().lookAgain();
        call.reply().integer(1);
    }

    /** Puts values under their keys; an empty one removes what is there. */
    private static void put(Args args, int from, int to, Keyspace keyspace) {
        for (int i = from; i < to; i += VALUE_WORDS) {
            Database database = keyspace.database((int) number(args, i, keyspace.databases() - 1L));
            byte[] value = args.copy(i + 3);
            put(database, args.copy(i + 1), number(args, i + 2, Long.MAX_VALUE), value);
        }
    }

    private static void put(Database database, byte[] key, long deadlineMillis, byte[] value) {
        if (value.length == 0) {
            database.remove(key, 0, key.length);
        } else if (DumpPayload.restore(value, 0, value.length, database, key, deadlineMillis)
                != DumpPayload.Restored.DONE) {
            throw new IllegalStateException("a value that was lent cannot be read");
        }
    }

    // -- the home -------------------------------------------------------------------------------------------------

    private static void settle(Call call) {
        Args args = call.args();
        Keyspace keyspace = call.keyspace();
        Loans loans = keyspace.loans();
        long id = id(call);
        Settlement settlement = Settlement.of(args, keyspace.databases());
        long began = number(args, 3, Long.MAX_VALUE);
        int protocol = (int) number(args, 4, 3);
        if (keyspace.source().isFollowed() || keyspace.slots().isEnded()
                || !loans.maySettle(id, began, keyspace.logMillis())) {
            call.reply().error("VOID the keys were given back");
            return;
        }
        try {
            run(call, settlement, protocol, id);
        } finally {
            loans.guests().end();
        }
    }

    private static void run(Call call, Settlement settlement, int protocol, long id) {
        Args args = call.args();
        Keyspace keyspace = call.keyspace();
        Guests guests = keyspace.loans().guests();
        TreeSet<Integer> lenders = new TreeSet<>();
        for (int at = settlement.keyAt(0); at < settlement.valuesAt(); at += 2) {
            int lender = (int) number(args, at - 1, Integer.MAX_VALUE);
            lenders.add(lender);
            guests.add(args.copy(at), lender);
        }
        KeyChanges noted = keyspace.changes();
        keyspace.changes(null); // Nobody is to hear that they come and go.
        List<Change> before = takeOut(keyspace, settlement, args);
        put(args, settlement.valuesAt(), settlement.valuesEnd(), keyspace);
        keyspace.changes(noted);
        call.reply().protocol(protocol).array(2);
        int from = call.reply().length();
        guests.begin();
        runInside(call, settlement.command());
        List<Change> changed = changed(keyspace);
        guests.end();
        keyspace.changes(null);
        takeOut(keyspace, settlement, args);
        before.forEach(one -> put(keyspace.database(one.database()), one.key(), one.deadlineMillis(), one.value()));
        keyspace.changes(noted);
        boolean kept = !call.reply().isLost() && call.reply().length() - from <= Loans.REPLY_MAX_BYTES;
        byte[] reply = kept ? Arrays.copyOfRange(call.reply().array(), from, call.reply().length()) : null;
        keyspace.loans().settle(id, new Outcome(List.copyOf(lenders), changed, reply));
        reply(call.reply(), changed);
    }

    private static void runInside(Call call, Args words) {
        Command command = call.context().commands().find(words);
        String name = command == null ? "" : command.spec().name();
        boolean inside = name.startsWith("balsa|") && !name.startsWith("balsa|exec") && !name.startsWith("balsa|as");
        if (command == null || inside || command.isElsewhere() || !command.spec().accepts(words.count())) {
            call.reply().error("ERR '" + words.text(0) + "' cannot run with keys of several groups");
        } else {
            Execution.run(command, call.with(words));
        }
        // Who waits is served when the guests are gone.
        call.keyspace().settleReady();
    }

    /** Removes what is under the lent keys: before the command only what slots that come or go have left here. */
    private static List<Change> takeOut(Keyspace keyspace, Settlement settlement, Args args) {
        List<Change> out = new ArrayList<>();
        for (int at = settlement.keyAt(0); at < settlement.valuesAt(); at += 2) {
            for (int i = 0; i < keyspace.databases(); i++) {
                Database database = keyspace.database(i);
                int ref = database.find(args.array(), args.offset(at), args.length(at));
                if (ref != Keyspace.MISSING) {
                    long deadline = database.deadlineMillis(ref);
                    out.add(new Change(0, i, args.copy(at), deadline, DumpPayload.dump(database, ref)));
                    database.remove(args.array(), args.offset(at), args.length(at));
                }
            }
        }
        return out;
    }

    private static List<Change> changed(Keyspace keyspace) {
        Guests guests = keyspace.loans().guests();
        List<Change> changed = new ArrayList<>();
        for (Guests.Place place : guests.changed()) {
            Integer lender = guests.lender(place.name());
            if (lender != null) {
                byte[] key = place.key();
                Database database = keyspace.database(place.database());
                int ref = database.find(key, 0, key.length);
                changed.add(ref == Keyspace.MISSING ? new Change(lender, place.database(), key, 0, new byte[0])
                        : new Change(lender, place.database(), key, database.deadlineMillis(ref),
                                DumpPayload.dump(database, ref)));
            }
        }
        return changed;
    }

    private static void outcome(Call call) {
        @Nullable Outcome outcome = call.keyspace().loans().outcome(id(call), call.keyspace().logMillis());
        if (outcome == null) {
            call.reply().nilArray();
            return;
        }
        call.reply().array(2);
        byte[] reply = outcome.reply();
        if (reply == null) {
            call.reply().error("LOST the reply is longer than is kept");
        } else {
            call.reply().raw(reply, 0, reply.length);
        }
        reply(call.reply(), outcome.changes());
    }

    private static void reply(RespWriter to, List<Change> changes) {
        to.array((VALUE_WORDS + 1L) * changes.size());
        for (Change change : changes) {
            to.bulk(change.lender());
            to.bulk(change.database());
            to.bulk(change.key());
            to.bulk(change.deadlineMillis());
            to.bulk(change.value());
        }
    }

    private static void settled(Call call) {
        for (int i = 2; i < call.args().count(); i++) {
            call.keyspace().loans().forget(number(call.args(), i, Long.MAX_VALUE));
        }
        call.reply().integer(call.keyspace().logMillis());
    }
}
