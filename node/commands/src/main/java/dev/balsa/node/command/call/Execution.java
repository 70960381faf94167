package dev.balsa.node.command.call;

import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.memory.OutOfSpaceException;
import java.io.UncheckedIOException;

/*
 * What stands in the log must be applicable: an exception that ended a replica would end all of them, and again at each
 * start. So it becomes a reply, the same one everywhere, and so does what it leaves behind:
 *
 *     thrown by                     is a function of      what becomes of it
 *     code of a command             entry and state       the reply "internal error"; what the command has changed
 *                                                         stays, and its keys are made whole (Mending)
 *     ... that a script calls       entry and state       the same, and ends the script
 *     no memory (OutOfSpace,        this replica          passes: the replica stops, and applies the entry after its
 *     OutOfMemoryError), no stack                         next start; the others have done it
 *     a keyspace that was closed    this process, which   passes: nobody is answered
 *                                   ends
 *     an export's file              this process          passes: the export ends
 *
 * The reply does not say what the exception says: that may hold an address, and a script could write it down.
 */

/** Runs commands, whatever may be wrong with their code. Stateless. */
public final class Execution {
    private Execution() {}

    /** A command that a script has called has failed: the script ends. */
    private static final class CalledCommandFailed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String name;

        CalledCommandFailed(String name, RuntimeException bug) {
            super(null, bug, false, false);
            this.name = name;
        }
    }

    /** Runs a command, which writes one reply and no more. */
    public static void run(Command command, Call call) {
        int from = call.reply().length();
        long changes = call.keyspace().changeCount();
        try {
            command.run(call);
        } catch (OutOfSpaceException | UncheckedIOException own) {
            throw own;
        } catch (CalledCommandFailed called) {
            fail(called.name, called, call, from);
        } catch (RuntimeException bug) {
            passIfClosed(call.keyspace(), bug);
            FailedCommandRepair.repair(command, call, changes);
            fail(command.spec().name(), bug, call, from);
        }
    }

    /** After its end a keyspace has no memory, and every access fails: nothing must be answered for that. */
    private static void passIfClosed(Keyspace keyspace, RuntimeException why) {
        if (!keyspace.space().memory().scope().isAlive()) {
            throw why;
        }
    }

    /** Runs a command that a script calls; if it fails, so does the script, whatever it would catch. */
    public static void runForScript(Command command, Call call) {
        long changes = call.keyspace().changeCount();
        try {
            command.run(call);
        } catch (OutOfSpaceException | UncheckedIOException own) {
            throw own;
        } catch (RuntimeException bug) {
            passIfClosed(call.keyspace(), bug);
            FailedCommandRepair.repair(command, call, changes);
            throw new CalledCommandFailed(command.spec().name(), bug);
        }
    }

    private static void fail(String name, RuntimeException bug, Call call, int from) {
        Keyspace keyspace = call.keyspace();
        KeyChanges noted = keyspace.changes();
        if (noted != null) {
            // Who keeps a copy of what it has changed hears of it all the same.
            noted.endCommand();
            noted.clear();
        }
        call.waitsNot();
        call.reply().truncate(from);
        call.reply().error("ERR internal error in '" + name + "', the node's log says more");
        keyspace.listener().failed(name, bug);
    }
}
