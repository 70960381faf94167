package dev.balsa.node.command.key;

import static dev.balsa.node.command.call.CommandError.FREQ_NOT_TRACKED;
import static dev.balsa.node.command.call.CommandError.IDLETIME_NOT_TRACKED;
import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.help;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.engine.Keyspace.MISSING;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.LocalState;
import dev.balsa.node.engine.AccessPolicy;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.ValueType;
import java.util.List;

/** The subcommands of OBJECT, which inspect how a value is stored. The methods are in the order of the table. */
public final class ObjectCommands {
    public static final List<Command> TABLE = table(container("object", -2)
            .group("generic")
            .doc("2.2.3", "depends on the subcommand", "Inspects how a value is stored.")
            .subs(
                    read("encoding", 3, ObjectCommands::encoding)
                            .of("generic")
                            .silent()
                            .key("RO", 2)
                            .tips("nondeterministic_output")
                            .observes(LocalState.KEY_INTERNALS)
                            .syntax("key")
                            .doc("2.2.3", "O(1)", "Replies with the encoding of the value of a key."),
                    read("freq", 3, ObjectCommands::freq)
                            .of("generic")
                            .ignoresValues()
                            .silent()
                            .key("RO", 2)
                            .tips("nondeterministic_output")
                            .observes(LocalState.KEY_INTERNALS)
                            .syntax("key")
                            .doc("4.0.0", "O(1)", "Replies with the logarithmic access counter of a key."),
                    help("6.2.0").of("generic"),
                    read("idletime", 3, ObjectCommands::idletime)
                            .of("generic")
                            .ignoresValues()
                            .silent()
                            .key("RO", 2)
                            .tips("nondeterministic_output")
                            .observes(LocalState.KEY_INTERNALS)
                            .syntax("key")
                            .doc("2.2.3", "O(1)", "Replies with the seconds since a key was last accessed."),
                    read("refcount", 3, ObjectCommands::refcount)
                            .of("generic")
                            .silent()
                            .key("RO", 2)
                            .tips("nondeterministic_output")
                            .observes(LocalState.KEY_INTERNALS)
                            .syntax("key")
                            .doc("2.2.3", "O(1)", "Replies with the number of references to the value of a key.")));

    private static final int SHARED_INTEGERS = 10_000;

    private ObjectCommands() {}

    // OBJECT ENCODING key
    private static void encoding(Call call) {
        long ref = call.peek(2);
        if (ref == MISSING) {
            call.reply().nil();
        } else {
            call.reply().bulk(call.db().encoding(ref));
        }
    }

    // OBJECT FREQ key
    private static void freq(Call call) {
        long ref = call.peekKey(2);
        if (ref == MISSING) {
            call.reply().nil();
        } else if (call.db().accessPolicy() == AccessPolicy.FREQUENCY) {
            call.reply().integer(call.db().frequency(ref));
        } else {
            call.reply().error(FREQ_NOT_TRACKED);
        }
    }

    // OBJECT IDLETIME key
    private static void idletime(Call call) {
        long ref = call.peekKey(2);
        if (ref == MISSING) {
            call.reply().nil();
        } else if (call.db().accessPolicy() != AccessPolicy.FREQUENCY) {
            call.reply().integer(call.db().idleSeconds(ref));
        } else {
            call.reply().error(IDLETIME_NOT_TRACKED);
        }
    }

    // OBJECT REFCOUNT key
    private static void refcount(Call call) {
        long ref = call.peek(2);
        if (ref == MISSING) {
            call.reply().nil();
        } else {
            call.reply().integer(isShared(call.db(), ref) ? Integer.MAX_VALUE : 1);
        }
    }

    /** Redis shares one object for each small integer and does not count its references. */
    private static boolean isShared(Database db, long ref) {
        return db.type(ref) == ValueType.STRING
                && db.isInteger(ref)
                && db.integer(ref) >= 0
                && db.integer(ref) < SHARED_INTEGERS;
    }
}
