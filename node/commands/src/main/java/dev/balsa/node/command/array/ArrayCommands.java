package dev.balsa.node.command.array;

import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.log.Feature;
import java.util.List;

/** The rows of the commands of arrays. */
public final class ArrayCommands {
    private static final String SINCE = "8.8.0";
    private static final String EACH = "O(log N) for each element given";
    private static final String RANGE = "O(log N + M), M = elements in the range";

    public static final List<Command> TABLE = Row.table(
            read("arcount", 2, ArrayReads::count, FAST)
                    .syntax("key")
                    .doc(SINCE, "O(1)", "Returns the number of elements in an array."),
            write("ardel", -3, "DELETE", ArrayWrites::delete, FAST)
                    .syntax("key index:integer...")
                    .doc(SINCE, EACH, "Deletes elements of an array."),
            write("ardelrange", -4, "DELETE", ArrayWrites::deleteRanges)
                    .syntax("key range=(start:integer end:integer)...")
                    .doc(SINCE, RANGE, "Deletes the elements in ranges of an array."),
            read("arget", 3, ArrayReads::get, FAST)
                    .syntax("key index:integer")
                    .doc(SINCE, "O(log N)", "Returns an element of an array."),
            read("argetrange", 4, ArrayReads::getRange)
                    .syntax("key start:integer end:integer")
                    .doc(SINCE, "O(log N + M), M = positions", "Returns a range of an array, with empty positions."),
            read("argrep", -6, ArrayGrep::run)
                    .syntax("key start end predicate=(EXACT exact | MATCH match | GLOB glob | RE re)..."
                            + " [options=(AND | OR | LIMIT limit:integer | WITHVALUES | NOCASE)...]")
                    .doc(SINCE, RANGE, "Returns the indexes of the elements that match text predicates."),
            read("arinfo", -2, ArrayInfo::run)
                    .syntax("key [FULL]")
                    .doc(SINCE, "O(N), N = slices, or elements with FULL", "Describes an array."),
            write("arinsert", -3, "UPDATE", ArrayWrites::insert, DENYOOM, FAST)
                    .syntax("key value...")
                    .doc(SINCE, EACH, "Sets elements of an array from its cursor on, and advances the cursor."),
            read("arlastitems", -3, ArrayReads::lastItems)
                    .syntax("key count:integer [REV]")
                    .doc(SINCE, "O(log N + M), M = count", "Returns the elements before the cursor of an array."),
            read("arlen", 2, ArrayReads::length, FAST)
                    .syntax("key")
                    .doc(SINCE, "O(1)", "Returns the highest index of an array plus one."),
            read("armget", -3, ArrayReads::getMany, FAST)
                    .syntax("key index:integer...")
                    .doc(SINCE, EACH, "Returns elements of an array."),
            write("armset", -4, "UPDATE", ArrayWrites::setMany, DENYOOM, FAST)
                    .syntax("key data=(index:integer value)...")
                    .doc(SINCE, EACH, "Sets elements of an array, each at its own index."),
            read("arnext", 2, ArrayReads::next, FAST)
                    .syntax("key")
                    .doc(SINCE, "O(1)", "Returns the cursor of an array."),
            read("arop", -5, ArrayAggregate::run)
                    .syntax("key start:integer end:integer"
                            + " operation=(SUM | MIN | MAX | AND | OR | XOR | MATCH value | USED)")
                    .doc(SINCE, RANGE, "Aggregates the elements in a range of an array."),
            write("arring", -4, "UPDATE", ArrayWrites::ring, DENYOOM)
                    .syntax("key size:integer value...")
                    .doc(SINCE, EACH + "; O(N) if the size changes", "Inserts elements into a ring buffer."),
            read("arscan", -4, ArrayReads::scan)
                    .syntax("key start:integer end:integer [LIMIT limit:integer]")
                    .doc(SINCE, RANGE, "Returns the elements in a range of an array, with their indexes."),
            write("arseek", 3, "UPDATE", ArrayWrites::seek, FAST)
                    .syntax("key index:integer")
                    .doc(SINCE, "O(1)", "Sets the cursor of an array."),
            write("arset", -4, "UPDATE", ArrayWrites::set, DENYOOM, FAST)
                    .syntax("key index:integer value...")
                    .doc(SINCE, EACH, "Sets consecutive elements of an array."));

    private ArrayCommands() {}

    private static Row read(String name, int arity, Command.Body body, CommandFlag... flags) {
        return ModuleRows.read("array", name, arity, body, flags)
                .requires(Feature.ARRAYS)
                .key("RO ACCESS", 1);
    }

    private static Row write(String name, int arity, String access, Command.Body body, CommandFlag... flags) {
        return ModuleRows.write("array", name, arity, body, flags)
                .requires(Feature.ARRAYS)
                .key("RW " + access, 1)
                .event(name);
    }
}
