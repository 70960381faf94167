package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.util.BitSet;

/**
 * BALSA SLOTRUN source attempt batch [database time size command] ...: a batch of a slot migration, in the form of
 * commands that build or change a large value. Each command runs at the source's time and must leave a value of the
 * given size; otherwise the attempt is aborted. Stateless.
 */
public final class SlotRunCommand {
    /** Marks a size as unknown. */
    public static final long ANY_SIZE = -1;

    static final Row SLOTRUN = write("slotrun", -5, SlotRunCommand::slotRun, NOSCRIPT, NO_MULTI, DENYOOM)
            .of("server")
            .internal()
            .requires(Feature.SLOT_MIGRATION)
            .doc("7.2.0", "depends on the commands", "Imports large values of slots that are migrating to this group.");

    private static final int HEAD_WORDS = 5;
    private static final int COMMAND_WORDS = 4;
    /** The replies of the commands are discarded. */
    private static final int REPLY_MAX_BYTES = 1 << 16;

    private SlotRunCommand() {}

    /**
     * Returns the number of elements of a large value or bytes of a string, or {@link #ANY_SIZE} for a compact
     * encoding.
     */
    public static long size(Database database, long ref) {
        EntryView entry = database.entry(ref);
        if (entry.isLarge()) {
            return entry.large().size();
        }
        return entry.type() == ValueType.STRING && !entry.isInteger() ? entry.valueLength() : ANY_SIZE;
    }

    private static void slotRun(Call call) {
        Args args = call.args();
        if ((args.count() - HEAD_WORDS) % COMMAND_WORDS != 0) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        SlotStates slots = call.state().slots();
        int source = (int) args.number(2);
        long attempt = args.number(3);
        int piece = (int) args.number(4);
        boolean whole = false;
        try {
            whole = !slots.tryAccept(source, attempt, piece) || runAll(call);
        } finally {
            if (!whole) {
                var _ = slots.refuse(source, attempt);
            }
        }
        call.reply().integer(slots.has(source, attempt, piece) ? 1 : 0);
    }

    private static boolean runAll(Call call) {
        Args args = call.args();
        ReplicaState state = call.state();
        BitSet coming = state.slots().coming();
        Call inner = new Call(state, new Args(), new RespWriter(256), call.context());
        long now = state.keyspace().logMillis();
        boolean fits = true;
        try {
            for (int i = HEAD_WORDS; fits && i < args.count(); i += COMMAND_WORDS) {
                long database = args.number(i);
                state.keyspace().time(args.number(i + 1), args.number(i + 1));
                int from = args.offset(i + 3);
                fits = database >= 0
                        && database < state.keyspace().databases()
                        && RespArrays.decode(args.array(), from, from + args.length(i + 3), inner.args()) > 0
                        && run(inner.next((int) database, call.seed()), coming, args.number(i + 2));
            }
        } finally {
            state.keyspace().time(now, now);
        }
        return fits;
    }

    private static boolean run(Call call, BitSet coming, long size) {
        Args args = call.args();
        Command command = call.context().commands().find(args);
        int[] key = {0};
        if (command == null
                || !command.spec().accepts(args.count())
                || SpecTable.keys(command.spec(), args, i -> key[0] = i) <= 0
                || !coming.get(Slots.slot(args, key[0]))) {
            return false;
        }
        call.reply().reset();
        call.reply().limit(REPLY_MAX_BYTES);
        call.keyspace().withoutBudget(() -> command.body().run(call));
        if (size < 0) {
            return true;
        }
        long ref = call.peek(key[0]);
        return ref != Keyspace.MISSING && (size(call.db(), ref) == size || size(call.db(), ref) == ANY_SIZE);
    }
}
