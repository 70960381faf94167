package dev.balsa.node.command.list;

import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.BLOCKING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.node.command.call.MultiPop;
import dev.balsa.node.command.call.WaitTimeout;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.Lists;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.resp.Args;
import java.util.List;

/**
 * Commands that move elements between lists or pop from the first of several, and their blocking forms. The methods are
 * in the order of the table.
 */
public final class ListPopCommands {
    public static final List<Command> TABLE = table(
            write("lmove", 5, ListPopCommands::lmove, DENYOOM)
                    .of("list")
                    .events(ListPopCommands::announceMoved)
                    .key("RW ACCESS DELETE", 1)
                    .key("RW INSERT", 2)
                    .syntax("source:key destination:key@1 wherefrom=(LEFT | RIGHT) whereto=(LEFT | RIGHT)")
                    .doc("6.2.0", "O(1)", "Pops an element from one list, pushes it to another and returns it."),
            write("rpoplpush", 3, call -> move(call, false, true), DENYOOM)
                    .of("list")
                    .events(moved -> announceMoved(moved, "rpop", "lpush"))
                    .key("RW ACCESS DELETE", 1)
                    .key("RW INSERT", 2)
                    .replaced("6.2.0", "LMOVE with the RIGHT and LEFT arguments")
                    .syntax("source:key destination:key@1")
                    .doc("1.2.0", "O(1)", "Pops the last element of one list, prepends it to another and returns it."),
            write("lmpop", -4, call -> popFirst(call, 1, false), MOVABLEKEYS)
                    .of("list")
                    .events(popped -> announcePopped(popped, 1))
                    .countedKeys("RW ACCESS DELETE", 1)
                    .syntax("numkeys:integer key... where=(LEFT | RIGHT) [COUNT count:integer]")
                    .doc(
                            "7.0.0",
                            "O(N + M), N = keys, M = elements returned",
                            "Removes and returns elements from the first non-empty list."),
            write("blpop", -3, call -> blockingPop(call, true), BLOCKING)
                    .of("list")
                    .event("lpop")
                    .export(Export.WITHOUT_WAITING)
                    .keys("RW ACCESS DELETE", 1, -2, 1)
                    .syntax("key... timeout:double")
                    .doc(
                            "2.0.0",
                            "O(N), N = keys",
                            "Removes and returns the first element of the first non-empty list. Blocks if all are"
                                    + " empty."),
            write("brpop", -3, call -> blockingPop(call, false), BLOCKING)
                    .of("list")
                    .event("rpop")
                    .export(Export.WITHOUT_WAITING)
                    .keys("RW ACCESS DELETE", 1, -2, 1)
                    .syntax("key... timeout:double")
                    .doc(
                            "2.0.0",
                            "O(N), N = keys",
                            "Removes and returns the last element of the first non-empty list. Blocks if all are"
                                    + " empty."),
            write("blmove", 6, ListPopCommands::blmove, DENYOOM, BLOCKING)
                    .of("list")
                    .events(ListPopCommands::announceMoved)
                    .export(Export.WITHOUT_WAITING)
                    .key("RW ACCESS DELETE", 1)
                    .key("RW INSERT", 2)
                    .syntax("source:key destination:key@1 wherefrom=(LEFT | RIGHT) whereto=(LEFT | RIGHT) "
                            + "timeout:double")
                    .doc(
                            "6.2.0",
                            "O(1)",
                            "Pops an element from one list, pushes it to another and returns it. Blocks if the source"
                                    + " is empty."),
            write("blmpop", -5, call -> popFirst(call, 2, true), BLOCKING, MOVABLEKEYS)
                    .of("list")
                    .events(popped -> announcePopped(popped, 2))
                    .export(Export.WITHOUT_WAITING)
                    .countedKeys("RW ACCESS DELETE", 2)
                    .syntax("timeout:double numkeys:integer key... where=(LEFT | RIGHT) [COUNT count:integer]")
                    .doc(
                            "7.0.0",
                            "O(N + M), N = keys, M = elements returned",
                            "Removes and returns elements from the first non-empty list. Blocks if all are empty."),
            write("brpoplpush", 4, call -> blockingMove(call, false, true, 3), DENYOOM, BLOCKING)
                    .of("list")
                    .events(moved -> announceMoved(moved, "rpop", "lpush"))
                    .export(Export.WITHOUT_WAITING)
                    .key("RW ACCESS DELETE", 1)
                    .key("RW INSERT", 2)
                    .replaced("6.2.0", "BLMOVE with the RIGHT and LEFT arguments")
                    .syntax("source:key destination:key@1 timeout:double")
                    .doc(
                            "2.2.0",
                            "O(1)",
                            "Moves the last element of one list to the head of another. Blocks if the source is"
                                    + " empty."));

    private static final int NO_END = -1;
    private static final int RIGHT = 0;
    private static final int LEFT = 1;

    private ListPopCommands() {}

    // LMOVE source destination LEFT | RIGHT LEFT | RIGHT
    private static void lmove(Call call) {
        int from = end(call, 3);
        int to = from == NO_END ? NO_END : end(call, 4);
        if (to != NO_END) {
            move(call, from == LEFT, to == LEFT);
        }
    }

    // BLMOVE source destination LEFT | RIGHT LEFT | RIGHT timeout
    private static void blmove(Call call) {
        int from = end(call, 3);
        int to = from == NO_END ? NO_END : end(call, 4);
        if (to != NO_END) {
            blockingMove(call, from == LEFT, to == LEFT, 5);
        }
    }

    // -- shared helpers -------------------------------------------------------------------------------------------

    // LMOVE, or RPOPLPUSH source destination
    private static void move(Call call, boolean fromFirst, boolean toFirst) {
        long source = call.find(1);
        if (source == MISSING) {
            call.reply().nil();
            return;
        }
        if (call.replyIfWrongType(source, ValueType.LIST)) {
            return;
        }
        long destination = call.find(2);
        if (destination != MISSING && call.replyIfWrongType(destination, ValueType.LIST)) {
            return;
        }
        Lists list = call.list(1, source);
        if (call.args().same(1, 2) && fromFirst != toFirst) {
            boolean alone = list.size() == 1;
            int length = list.rotate(fromFirst);
            call.reply().bulk(list.text(), 0, length);
            if (alone) {
                alsoMoved(call, fromFirst, toFirst);
            }
            return;
        }
        int length = list.copy(list.seek(fromFirst ? 0 : list.size() - 1));
        call.reply().bulk(list.text(), 0, length);
        if (call.args().same(1, 2)) {
            // The element returns to its original position.
            alsoMoved(call, fromFirst, toFirst);
            return;
        }
        list.removeRange(fromFirst ? 0 : list.size() - 1, 1);
        // The removal invalidated all references.
        call.list(2, call.peek(2));
        list.willAdd(length, 1);
        list.push(toFirst, list.text(), 0, length);
    }

    /** Emits the events of a move that leaves the list unchanged. */
    private static void alsoMoved(Call call, boolean fromFirst, boolean toFirst) {
        call.also(KeyspaceEvents.LIST, toFirst ? "lpush" : "rpush", 2);
        call.also(KeyspaceEvents.LIST, fromFirst ? "lpop" : "rpop", 1);
    }

    // BLMOVE, or BRPOPLPUSH source destination timeout
    private static void blockingMove(Call call, boolean fromFirst, boolean toFirst, int timeoutAt) {
        long timeout = WaitTimeout.read(call, timeoutAt);
        if (timeout == WaitTimeout.INVALID) {
            return;
        }
        if (call.peek(1) != MISSING || !call.waits(Waiters.Kind.LIST, 1, 2, timeout)) {
            move(call, fromFirst, toFirst);
        }
    }

    // BLPOP or BRPOP key [key ...] timeout
    private static void blockingPop(Call call, boolean first) {
        int last = call.args().count() - 1;
        long timeout = WaitTimeout.read(call, last);
        if (timeout == WaitTimeout.INVALID) {
            return;
        }
        for (int i = 1; i < last; i++) {
            long ref = call.find(i);
            if (ref == MISSING) {
                continue;
            }
            if (!call.replyIfWrongType(ref, ValueType.LIST)) {
                call.reply().array(2);
                call.reply().bulk(call.args(), i);
                ListCommands.popOne(call, call.list(i, ref), first);
            }
            return;
        }
        if (!call.waits(Waiters.Kind.LIST, 1, last, timeout)) {
            call.reply().nilArray();
        }
    }

    // LMPOP numkeys key [key ...] LEFT | RIGHT [COUNT count], or BLMPOP timeout numkeys ..., whose timeout is read last
    private static void popFirst(Call call, int numkeysAt, boolean blocks) {
        Args args = call.args();
        int endAt = MultiPop.read(call, numkeysAt, "LEFT", "RIGHT");
        if (endAt < 0) {
            return;
        }
        long count = call.number();
        long timeout = blocks ? WaitTimeout.read(call, 1) : 0;
        if (timeout == WaitTimeout.INVALID) {
            return;
        }
        for (int i = numkeysAt + 1; i < endAt; i++) {
            long ref = call.find(i);
            if (ref == MISSING) {
                continue;
            }
            if (!call.replyIfWrongType(ref, ValueType.LIST)) {
                call.reply().array(2);
                call.reply().bulk(args, i);
                ListCommands.pop(call, call.list(i, ref), args.is(endAt, "LEFT"), count);
            }
            return;
        }
        if (!blocks || !call.waits(Waiters.Kind.LIST, numkeysAt + 1, endAt, timeout)) {
            call.reply().nilArray();
        }
    }

    /** Parses LEFT or RIGHT, or replies with Redis' error. */
    private static int end(Call call, int i) {
        if (call.args().is(i, "LEFT")) {
            return LEFT;
        }
        if (call.args().is(i, "RIGHT")) {
            return RIGHT;
        }
        call.reply().error(SYNTAX);
        return NO_END;
    }

    // -- events ---------------------------------------------------------------------------------------------------

    private static void announceMoved(KeyspaceEvents events) {
        announceMoved(
                events,
                events.args().is(3, "LEFT") ? "lpop" : "rpop",
                events.args().is(4, "LEFT") ? "lpush" : "rpush");
    }

    /** The push event is emitted first, as in Redis. */
    private static void announceMoved(KeyspaceEvents events, String pop, String push) {
        KeyChanges.Change to = events.change(2);
        events.announceNew(to);
        events.event(to, KeyspaceEvents.LIST, push);
        KeyChanges.Change from = events.change(1);
        events.event(from, KeyspaceEvents.LIST, pop);
        events.announceGone(from);
    }

    private static void announcePopped(KeyspaceEvents events, int countAt) {
        events.each(KeyspaceEvents.LIST, events.hasOptionAfterKeys(countAt, "LEFT") ? "lpop" : "rpop");
    }
}
