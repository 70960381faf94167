package dev.balsa.node.command.call;

import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.FullMemory;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.TransactionMessages.BranchPrepare;
import dev.balsa.proto.internal.TransactionMessages.Prepare;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Determines the slots that a command needs and whether a group may run it: the group must hold them all, and none may
 * be locked. Consulted only after slots have migrated or while some are locked. Deterministic and stateless.
 */
public final class CommandSlots {
    /** The group runs the command. */
    public static final int HERE = -1;

    private CommandSlots() {}

    /** Receives the slots that a command needs. */
    public interface Sink {
        /** The slot contains keys of the command. */
        void slot(int slot);

        /** The command needs every slot because it flushes or swaps databases. */
        void emptied();

        /**
         * The command needs every slot because it iterates over all keys.
         *
         * @param slot the slot at which the iteration resumes, or -1 if it starts
         */
        void read(int slot);

        /** A slot that must be unlocked, whichever group owns it: it is watched, or is being migrated. */
        default void requiresUnlocked(int slot) {}
    }

    /** Returns {@link #HERE}, or a slot that is not held because it is outgoing, gone or not yet imported. */
    public static int missing(CommandTable commands, Args args, SlotStates slots) {
        Missing first = new Missing(slots);
        find(commands, args, first);
        return first.slot;
    }

    /** Returns {@link #HERE}, or a locked slot that has keys of the command. */
    public static int lockedSlot(CommandTable commands, Args args, TransactionTable transactions) {
        if (transactions.isEmpty()) {
            return HERE;
        }
        LockedSlotFinder first = new LockedSlotFinder(transactions);
        find(commands, args, first);
        return first.slot;
    }

    /**
     * Combines {@link #missing} and {@link #lockedSlot} for a command of a log entry.
     *
     * @param version the version of the slot states that the leader checked the command against
     */
    public static int barred(CommandTable commands, Args args, ReplicaState state, int version) {
        int slot = version == state.slots().version() ? HERE : missing(commands, args, state.slots());
        return slot == HERE ? lockedSlot(commands, args, state.transactions()) : slot;
    }

    /** Returns whether a command may access keys that it does not name. */
    public static boolean needsAll(CommandTable commands, Args args) {
        boolean[] all = {false};
        find(commands, args, new Sink() {
            @Override
            public void slot(int slot) {}

            @Override
            public void emptied() {
                all[0] = true;
            }

            @Override
            public void read(int slot) {
                all[0] = true;
            }
        });
        return all[0];
    }

    /** Returns the slots of the keys that a command names. */
    public static BitSet named(CommandTable commands, Args args) {
        BitSet slots = new BitSet();
        find(commands, args, new Sink() {
            @Override
            public void slot(int slot) {
                slots.set(slot);
            }

            @Override
            public void emptied() {}

            @Override
            public void read(int slot) {}
        });
        return slots;
    }

    /** Reports every slot that a command needs to the sink. */
    public static void find(CommandTable commands, Args args, Sink to) {
        Command command = commands.find(args);
        if (command == null) {
            return;
        }
        switch (InternalCommand.named(command.spec().name())) {
            case WATCH -> ofKeys(args, 2, to);
            case WITHOUT_MEMORY ->
                find(commands, RequestBytes.slice(args, FullMemory.commandAt(args), args.count()), to);
            case STREAM_IDS -> find(commands, RequestBytes.slice(args, 2, args.count()), to);
            case TXN_PREPARE -> ofPrepare(args, to);
            case BRANCH_PREPARE, BRANCH_PREPARE_FREE -> ofBranch(commands, args, to);
            case TXN_COMMIT, TXN_COMMIT_FREE, BRANCH_COMMIT, BRANCH_COMMIT_FREE -> ofCommit(commands, args, to);
            case SLOTS -> ofFence(args, to);
            case EXEC, EXEC_FREE, EXEC_READ -> ofTransaction(commands, args, to);
            case null, default -> ofClientCommand(command, args, to);
        }
    }

    private static void ofClientCommand(Command command, Args args, Sink to) {
        switch (command.spec().name()) {
            case "scan" ->
                to.read(args.count() < 2 || !Scan.isCursor(args, 1) ? HERE : Slots.ofCursor(Scan.cursor(args, 1)));
            case "clusterscan" -> {
                ofCommand(command, args, to);
                to.read(HERE);
            }
            case "sort", "sort_ro" -> ofSort(command, args, to);
            case "keys",
                    "dbsize",
                    "randomkey",
                    "balsa|search",
                    "ft.search",
                    "ft.aggregate",
                    "ft.tagvals",
                    "ft.hybrid",
                    "ft.spellcheck",
                    "ts.mget",
                    "ts.mrange",
                    "ts.mrevrange",
                    "ts.queryindex",
                    "balsa|series",
                    "balsa|asindexread" -> to.read(HERE);
            case "flushall", "flushdb", "swapdb" -> to.emptied();
            default -> ofCommand(command, args, to);
        }
    }

    private static void ofCommand(Command command, Args args, Sink to) {
        // The keys of a malformed command are irrelevant: every group replies with the same error.
        if (SpecTable.keys(command.spec(), args, _ -> {}) > 0) {
            SpecTable.keys(command.spec(), args, i -> to.slot(Slots.slot(args, i)));
        }
    }

    /** A BY or GET pattern may refer to any key. */
    private static void ofSort(Command command, Args args, Sink to) {
        ofCommand(command, args, to);
        for (int i = 3; i < args.count(); i++) {
            if (args.text(i).contains("*")) {
                to.read(HERE);
            }
        }
    }

    private static void ofKeys(Args args, int from, Sink to) {
        for (int i = from; i < args.count(); i++) {
            to.slot(Slots.slot(args, i));
        }
    }

    private static void ofTransaction(CommandTable commands, Args args, Sink to) {
        Transaction transaction = new Transaction();
        if (transaction.open(args, Integer.MAX_VALUE)) {
            // The watch mark of a locked key does not yet reflect a change made by another group.
            transaction.watchedKeys(at -> to.requiresUnlocked(Slots.slot(args, at)));
            Args inner = new Args();
            while (transaction.next(inner)) {
                find(commands, inner, to);
            }
        }
    }

    // -- cross-group transactions ---------------------------------------------------------------------------------

    private static void ofPrepare(Args args, Sink to) {
        int from = Prepare.firstKey(args);
        if (from > 0) {
            ofKeys(args, from, to);
            if (args.is(Prepare.SCOPE_AT, "ALL")) {
                to.emptied();
            }
        }
    }

    private static void ofBranch(CommandTable commands, Args args, Sink to) {
        BranchPrepare message = BranchPrepare.decode(args);
        if (message != null) {
            ofPrepare(message.prepare(), to);
            for (int at = Prepare.MARKS_AT, end = Prepare.firstKey(args); at < end; at += 3) {
                to.slot(Slots.slot(args, at + 1));
            }
            ofTransaction(commands, message.commands(), to);
        }
    }

    /** Reports the slots of the wrapped command, except for those of remote keys. */
    private static void ofCommit(CommandTable commands, Args args, Sink to) {
        CommitRequest commitRequest;
        try {
            commitRequest = CommitRequest.of(args, Integer.MAX_VALUE);
        } catch (IllegalArgumentException malformed) {
            return;
        }
        BitSet remoteKeys = commitRequest.slots();
        find(commands, commitRequest.command(), new Sink() {
            @Override
            public void slot(int slot) {
                if (!remoteKeys.get(slot)) {
                    to.slot(slot);
                }
            }

            @Override
            public void emptied() {
                to.emptied();
            }

            @Override
            public void read(int slot) {
                to.read(HERE);
            }

            @Override
            public void requiresUnlocked(int slot) {
                to.requiresUnlocked(slot);
            }
        });
    }

    private static void ofFence(Args args, Sink to) {
        if (args.count() > 2 && args.is(2, "OWN")) {
            to.requiresUnlocked(TransactionTable.WHOLE);
        } else if (args.count() == 6 && args.is(2, "FENCE")) {
            try {
                Slots.parse(args.text(5)).stream().forEach(to::requiresUnlocked);
            } catch (IllegalArgumentException malformed) {
                // The command is rejected when it runs.
                return;
            }
        }
    }

    private static final class Missing implements Sink {
        private final SlotStates slots;
        private int slot = HERE;

        Missing(SlotStates slots) {
            this.slots = slots;
        }

        @Override
        public void slot(int needed) {
            slot = slot != HERE || slots.holds(needed) ? slot : needed;
        }

        /** Outgoing slots keep their keys until their owner is decided. */
        @Override
        public void emptied() {
            SlotStates.@Nullable Outgoing leaving = slots.outgoing();
            slot = slot != HERE || leaving == null ? slot : leaving.slots().nextSetBit(0);
        }

        @Override
        public void read(int from) {
            if (from != HERE) {
                slot(from);
            }
        }
    }

    private static final class LockedSlotFinder implements Sink {
        private final TransactionTable transactions;
        private int slot = HERE;

        LockedSlotFinder(TransactionTable transactions) {
            this.transactions = transactions;
        }

        @Override
        public void slot(int needed) {
            slot = slot != HERE || !transactions.isLocked(needed) ? slot : needed;
        }

        @Override
        public void requiresUnlocked(int needed) {
            slot(needed);
        }

        @Override
        public void emptied() {
            slot = slot != HERE ? slot : transactions.anyLockedSlot();
        }

        @Override
        public void read(int from) {
            emptied();
        }
    }
}
