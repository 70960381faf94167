package dev.balsa.node.command.key;

import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.proto.command.KeySpec;
import java.util.List;

/** SORT and SORT_RO, implemented by {@link Sort}. */
public final class SortCommands {
    private static final String PATTERN_NOTES = "For the optional BY/GET keyword. It is marked 'unknown' because the"
            + " key names derive from the content of the key we sort";
    private static final KeySpec PATTERNS = new KeySpec("RO ACCESS", null, 0, new KeySpec.Unknown(), PATTERN_NOTES);
    /** Redis marks this key as "unknown" too. */
    private static final KeySpec STORE = new KeySpec("OW UPDATE", "STORE", 2, new KeySpec.Range(0, 1, 0));

    public static final List<Command> TABLE = table(
            write("sort", -2, SortCommands::sort, DENYOOM, MOVABLEKEYS)
                    .group("generic")
                    .events(stored -> stored.eachOrDel(KeyspaceEvents.LIST, "sortstore"))
                    .acl("set", "sortedset", "list", "dangerous")
                    .key("RO ACCESS", 1)
                    .keys(PATTERNS)
                    .keys(STORE)
                    .syntax("key [BY pattern@1] [LIMIT offset_count=(offset:integer count:integer)] [GET "
                            + "pattern@1]... [order=(ASC | DESC)] [sorting=ALPHA] [STORE destination:key@2]")
                    .doc(
                            "1.0.0",
                            "O(N + M log M), N = elements, M = elements returned",
                            "Sorts the elements of a list, set or sorted set, and optionally stores the result."),
            read("sort_ro", -2, SortCommands::sortRo, MOVABLEKEYS)
                    .group("generic")
                    .acl("set", "sortedset", "list", "dangerous")
                    .key("RO ACCESS", 1)
                    .keys(PATTERNS)
                    .syntax("key [BY pattern@1] [LIMIT offset_count=(offset:integer count:integer)] [GET "
                            + "pattern@1]... [order=(ASC | DESC)] [sorting=ALPHA]")
                    .doc(
                            "7.0.0",
                            "O(N + M log M), N = elements, M = elements returned",
                            "Returns the sorted elements of a list, set or sorted set."));

    private SortCommands() {}

    // SORT key [BY pattern] [LIMIT offset count] [GET pattern ...] [ASC | DESC] [ALPHA] [STORE destination]
    private static void sort(Call call) {
        Sort.run(call, true);
    }

    // SORT_RO key [BY pattern] [LIMIT offset count] [GET pattern ...] [ASC | DESC] [ALPHA]
    private static void sortRo(Call call) {
        Sort.run(call, false);
    }
}
