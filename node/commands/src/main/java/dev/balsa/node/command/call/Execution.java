package dev.balsa.node.command.call;

import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.memory.OutOfSpaceException;
import java.io.UncheckedIOException;

/*
 * Every log entry must be applicable: an exception that stopped one replica would stop all of them, and again at each
 * restart. An exception therefore becomes an error reply. The reply and the resulting state are the same on all
 * replicas:
 *
 *     source                        depends on            handling
 *     code of a command             entry and state       "internal error" reply; changes made so far are kept, and
 *                                                         the keys are rebuilt (FailedCommandRepair)
 *     ... called by a script        entry and state       the same, and the script is aborted and rolled back
 *     out of memory (OutOfSpace,    this replica          propagates: the replica stops and applies the entry after
 *     OutOfMemoryError) or stack                          its restart; the other replicas have applied it
 *     an unreadable record of the   this replica          propagates as an IOError: the replica stops, and rebuilds
 *     disk tier                                           the tier at its restart
 *     a closed keyspace             this process, which   propagates: no reply is sent
 *                                   is shutting down
 *     the file of an export         this process          propagates: the export fails
 *
 * The reply omits the exception's message, which may contain a memory address that a script could store.
 */

/** Runs commands and contains the failures caused by bugs in their code. Stateless. */
public final class Execution {
    private Execution() {}

    /** Aborts a script after a command that it called has thrown. */
    public static final class CalledCommandFailed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String name;

        CalledCommandFailed(String name, RuntimeException bug) {
            super(null, bug, false, false);
            this.name = name;
        }
    }

    /** Runs a command and ensures that exactly one reply is written. */
    public static void run(Command command, Call call) {
        int from = call.reply().length();
        int loads = call.keyspace().tier().mark();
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
        call.keyspace().tier().settle(loads);
        call.releaseLargeBuffers();
    }

    /** Rethrows if the keyspace is closed. Its memory is freed, so every access fails, and no reply may be sent. */
    private static void passIfClosed(Keyspace keyspace, RuntimeException why) {
        if (!keyspace.space().memory().scope().isAlive()) {
            throw why;
        }
    }

    /** Runs a command for a script. If the command throws, the script is aborted and cannot catch the failure. */
    public static void runForScript(Command command, Call call) {
        int loads = call.keyspace().tier().mark();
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
        call.keyspace().tier().settle(loads);
        call.keyspace().tier().relieve(null);
    }

    private static void fail(String name, RuntimeException bug, Call call, int from) {
        Keyspace keyspace = call.keyspace();
        KeyChanges noted = keyspace.changes();
        if (noted != null) {
            // Clients that cache the changed keys must still be notified.
            noted.endCommand();
            noted.clear();
        }
        call.waitsNot();
        call.reply().truncate(from);
        call.reply().error("ERR internal error in '" + name + "', the node's log says more");
        keyspace.listener().failed(name, bug);
    }
}
