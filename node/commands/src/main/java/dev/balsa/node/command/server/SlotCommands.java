package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.command.call.ValueCopies;
import dev.balsa.node.command.series.SeriesLinks;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.state.RecentWords;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/*
 * Slots migrate between groups through entries in both logs; SlotStates explains the protocol:
 *
 *     to both       BALSA SLOTS SHOW                     BALSA HELD
 *     to the source BALSA SLOTS ORDER own target slots [id]
 *                   BALSA SLOTS CANCEL [target slots [id]]
 *                   BALSA SLOTS FENCE attempt target slots
 *                   BALSA SLOTS GIVEN attempt [time]     BALSA SLOTS KEPT attempt
 *     to the target BALSA SLOTIN TAKE own source attempt epoch slots
 *                   BALSA SLOTIN PUT source attempt batch       [database key expiry value] ...
 *                   BALSA SLOTS OWN source attempt batch marks time [database key expiry value] ...
 *                   BALSA SLOTS REFUSE source attempt    BALSA SLOTS END own
 *                   BALSA SLOTS HANDOVER source
 *
 * `own` lists the slots that the group was bootstrapped with, which apply until the first migration. An empty value
 * means that the key was deleted. A request has no effect if its `id` has been canceled, because it may be late.
 */

/** The internal commands of slot migration. Stateless. */
public final class SlotCommands {
    static final Row SLOTS = write("slots", -3, SlotCommands::slots, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .requires(Feature.SLOT_MIGRATION)
            .doc("7.2.0", "O(N), N = keys that change", "Controls the migration of slots between groups.");
    static final Row SLOTIN = write("slotin", -6, SlotCommands::slotIn, NOSCRIPT, NO_MULTI, DENYOOM)
            .of("server")
            .internal()
            .requires(Feature.SLOT_MIGRATION)
            .doc("7.2.0", "O(N), N = keys", "Imports the keys of slots that are migrating to this group.");
    static final Row HELD = read("held", 2, SlotCommands::held, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc("7.2.0", "O(1)", "Returns the number of slots that a group holds and the version of its slot states.");

    private static final int ENTRY_WORDS = 4;

    private SlotCommands() {}

    private static void slots(Call call) {
        try {
            run(call);
        } catch (IllegalArgumentException malformed) {
            call.reply().error("ERR " + malformed.getMessage());
        }
    }

    private static void run(Call call) {
        Args args = call.args();
        SlotStates slots = call.state().slots();
        switch (args.count() + args.text(2).toUpperCase(Locale.ROOT)) {
            case "3SHOW" -> show(call);
            case "6ORDER" -> request(call);
            case "7ORDER", "6CANCEL" -> named(call);
            case "3CANCEL" -> {
                slots.cancel();
                call.reply().ok();
            }
            case "5CANCEL" -> cancel(call);
            case "4END" -> {
                slots.begin(Slots.parse(args.text(3)));
                // A participant may still need the outcome of a transaction from this group.
                call.reply().integer(call.state().transactions().committed().isEmpty() && slots.end() ? 1 : 0);
            }
            case "6FENCE" -> fence(call);
            case "4GIVEN", "5GIVEN" -> given(call);
            // The time of the last handover from the source, or -1 if this group does not record handovers.
            case "4HANDOVER" ->
                call.reply()
                        .integer(
                                call.supports(Feature.TIMED_HANDOVER)
                                        ? slots.arrivalMillis((int) number(args, 3))
                                        : -1);
            case "4KEPT" -> call.reply().integer(slots.kept(number(args, 3)) ? 1 : 0);
            case "5REFUSE" -> replyWith(call, slots.refuse((int) number(args, 3), number(args, 4)));
            default -> {
                if (args.count() >= 8 && args.is(2, "OWN")) {
                    own(call);
                } else {
                    call.reply().error(CommandError.SYNTAX);
                }
            }
        }
    }

    private static long number(Args args, int i) {
        return Math.max(0, args.number(i));
    }

    private static void replyWith(Call call, SlotStates.Outcome outcome) {
        call.reply().simple(outcome.name());
    }

    private static void show(Call call) {
        SlotStates slots = call.state().slots();
        List<String> words = new ArrayList<>();
        words.add(Integer.toString(slots.version()));
        words.add(Slots.text(slots.held()));
        words.add(Slots.text(slots.coming()));
        words.add(slots.outgoing() == null ? "" : Slots.text(slots.outgoing().slots()));
        for (Map.Entry<Integer, BitSet> order : slots.requests().entrySet()) {
            words.add(order.getKey().toString());
            words.add(Slots.text(order.getValue()));
        }
        if (slots.isEnded()) {
            words.add("ended");
        }
        call.reply().array(words.size());
        words.forEach(call.reply()::bulk);
    }

    /**
     * Replies with the number of slots whose keys the group exposes, and the version of its slot states. The reply is
     * empty while the group has the slots that it was bootstrapped with.
     */
    private static void held(Call call) {
        SlotStates slots = call.state().slots();
        if (slots.version() == 0) {
            call.reply().array(0);
        } else {
            SlotStates.Outgoing leaving = slots.outgoing();
            call.reply().array(2);
            call.reply()
                    .integer(slots.held().cardinality()
                            + (leaving == null ? 0 : leaving.slots().cardinality()));
            call.reply().integer(slots.version());
        }
    }

    // -- the source -----------------------------------------------------------------------------------------------

    private static void named(Call call) {
        String id = call.args().text(call.args().count() - 1);
        RecentWords withdrawn = call.state().withdrawnMigrations();
        if (!call.supports(Feature.NAMED_MIGRATIONS) || !id.matches("[0-9a-f]{1,40}")) {
            call.reply().error(CommandError.SYNTAX);
        } else if (call.args().is(2, "CANCEL")) {
            cancel(call);
            withdrawn.add(id);
        } else if (withdrawn.list().contains(id)) {
            call.reply().integer(0);
        } else {
            request(call);
        }
    }

    private static void cancel(Call call) {
        call.state()
                .slots()
                .cancel((int) number(call.args(), 3), Slots.parse(call.args().text(4)));
        call.reply().ok();
    }

    private static void request(Call call) {
        Args args = call.args();
        SlotStates slots = call.state().slots();
        BitSet own = Slots.parse(args.text(3));
        BitSet desired = Slots.parse(args.text(5));
        if (call.state().source().isFollowed()) {
            call.reply()
                    .error("ERR cannot move slots while the cluster replicates another server; finish or abort"
                            + " 'balsa migrate' first");
            return;
        }
        if (slots.version() == 0 && !own.intersects(desired)) {
            call.reply().integer(0);
            return;
        }
        String obstacle = SeriesLinks.migrationObstacle(call.keyspace(), desired);
        if (obstacle != null) {
            call.reply().error(obstacle);
            return;
        }
        slots.begin(own);
        int target = (int) number(args, 4);
        if (slots.request(target, desired)) {
            BitSet ordered = slots.requests().getOrDefault(target, new BitSet());
            call.reply().integer(ordered.cardinality());
        } else {
            call.reply().error("ERR some of these slots are on their way to another group: cancel that first");
        }
    }

    private static void fence(Call call) {
        Args args = call.args();
        ReplicaState state = call.state();
        BitSet leaving = Slots.parse(args.text(5));
        boolean done = state.slots().fence(number(args, 3), (int) number(args, 4), leaving);
        if (done) {
            state.waiters().moveAway(leaving);
            state.readers().moveAway(leaving);
        }
        call.reply().integer(done ? 1 : 0);
    }

    private static void given(Call call) {
        SlotStates slots = call.state().slots();
        SlotStates.Outgoing gone = slots.outgoing();
        BitSet before = slots.heldOrLeaving();
        boolean done = slots.given(number(call.args(), 3));
        if (done && gone != null) {
            call.state().marks().leave(gone.slots());
            if (call.supports(Feature.TIMED_HANDOVER)) {
                slots.recordDeparture(before, call.args().count() == 5 ? number(call.args(), 4) : 0);
            }
        }
        call.reply().integer(done ? 1 : 0);
    }

    // -- the target -----------------------------------------------------------------------------------------------

    private static void slotIn(Call call) {
        Args args = call.args();
        if (args.count() == 8 && args.is(2, "TAKE")) {
            take(call);
        } else if (args.is(2, "PUT") && (args.count() - 6) % ENTRY_WORDS == 0) {
            SlotStates slots = call.state().slots();
            int source = (int) number(args, 3);
            int piece = (int) number(args, 5);
            boolean next = slots.tryAccept(source, number(args, 4), piece);
            if (next) {
                put(call, 6);
            }
            call.reply().integer(next || slots.has(source, number(args, 4), piece) ? 1 : 0);
        } else {
            call.reply().error(CommandError.SYNTAX);
        }
    }

    // Replies with the number of slots that the group holds, or -1 if the attempt is rejected.
    private static void take(Call call) {
        Args args = call.args();
        ReplicaState state = call.state();
        BitSet coming = Slots.parse(args.text(7));
        state.slots().begin(Slots.parse(args.text(3)));
        boolean taken = !state.source().isFollowed()
                && state.slots().take((int) number(args, 4), number(args, 5), (int) number(args, 6), coming);
        if (taken) {
            state.slots().sweep(coming, state.keyspace()::removeKeys);
            state.indexes().importing(coming);
        }
        call.reply().integer(taken ? state.slots().held().cardinality() : -1);
    }

    private static void put(Call call, int from) {
        Args args = call.args();
        for (int i = from; i < args.count(); i += ENTRY_WORDS) {
            Database database = call.keyspace().database((int) number(args, i));
            byte[] key = args.copy(i + 1);
            if (args.length(i + 3) == 0) {
                database.remove(key, 0, key.length);
                continue;
            }
            DumpPayload.Restored restored = ValueCopies.restore(
                    call, args.array(), args.offset(i + 3), args.length(i + 3), database, key, number(args, i + 2));
            if (restored != DumpPayload.Restored.DONE) {
                throw new IllegalStateException("cannot restore a migrated value: " + restored);
            }
        }
    }

    private static void own(Call call) {
        Args args = call.args();
        ReplicaState state = call.state();
        int source = (int) number(args, 3);
        long attempt = number(args, 4);
        // A duplicate or out-of-order batch is not applied.
        if (!state.slots().tryAccept(source, attempt, (int) number(args, 5))) {
            replyWith(call, state.slots().refuse(source, attempt));
            return;
        }
        put(call, 8);
        state.marks().raise(number(args, 6));
        BitSet coming = call.supports(Feature.EXPIRY_BY_SOURCE)
                ? state.slots().comingFrom(source)
                : state.slots().coming();
        advanceTime(state, coming, number(args, 7));
        if (call.supports(Feature.TIMED_HANDOVER)) {
            state.slots()
                    .recordArrival(
                            state.slots().heldOrLeaving(),
                            source,
                            Math.max(state.keyspace().logMillis(), number(args, 7)));
        }
        replyWith(call, state.slots().own(source, attempt));
    }

    /** Keys that have expired for the source's clients stay expired, even if this group's log time is behind. */
    private static void advanceTime(ReplicaState state, BitSet coming, long sourceMillis) {
        long now = state.keyspace().logMillis();
        if (sourceMillis <= now) {
            return;
        }
        state.keyspace().time(sourceMillis, sourceMillis);
        for (int i = 0; i < state.keyspace().databases(); i++) {
            for (int slot = coming.nextSetBit(0); slot >= 0; slot = coming.nextSetBit(slot + 1)) {
                state.keyspace().database(i).purgeExpired(slot);
            }
        }
        state.keyspace().time(now, now);
    }
}
