package dev.balsa.node.command.call;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.LargeValueRebuild;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.memory.OutOfSpaceException;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;

/*
 * A command that fails in the middle has done some of its steps, the same ones on every replica, because they are a
 * function of entry and state. What is between two steps may be no state that a value can have: a collection without
 * elements, a tree that misses what its table has. A replica that is restored from a snapshot would not have it either.
 * So each key of the command is put anew from its elements, as a snapshot would; without elements it goes, and so does
 * what cannot be read at all.
 */

/** Makes whole what a command has left that failed. Costs nothing but then. Stateless. */
final class FailedCommandRepair {
    private FailedCommandRepair() {}

    /** @param changes how many changes there had been when the command began */
    static void repair(Command command, Call call, long changes) {
        Keyspace keyspace = call.keyspace();
        keyspace.endHousekeeping();
        if (keyspace.changeCount() == changes || !command.spec().isWrite() || command.writesByScript()) {
            // Nothing has changed, or only by commands of a script, each of which was looked after.
            return;
        }
        Args args = call.args();
        if (command.spec().has(CommandFlag.MOVABLEKEYS) || command.spec().keySpecs().isEmpty()) {
            // Not all of its keys are known: any word may be one.
            for (int i = 1; i < args.count(); i++) {
                repair(keyspace, args, i);
            }
        } else {
            SpecTable.keys(command.spec(), args, i -> repair(keyspace, args, i));
        }
    }

    private static void repair(Keyspace keyspace, Args args, int i) {
        byte[] key = args.copy(i);
        for (int database = 0; database < keyspace.databases(); database++) {
            Database db = keyspace.database(database);
            int ref = db.size() == 0 ? Keyspace.MISSING : db.find(key, 0, key.length);
            if (ref != Keyspace.MISSING && db.type(ref) != ValueType.STRING && !renewed(db, key, ref)) {
                db.remove(key, 0, key.length);
            }
        }
    }

    /** False if it has no elements, or cannot be read. */
    private static boolean renewed(Database db, byte[] key, int ref) {
        try {
            if (db.isLarge(ref)) {
                return LargeValueRebuild.ofLarge(db, key, ref);
            }
            byte[] payload = DumpPayload.dump(db, ref);
            return DumpPayload.restore(payload, 0, payload.length, db, key, db.expireAtMillis(ref))
                    == DumpPayload.Restored.DONE;
        } catch (OutOfSpaceException own) {
            // The others have done it: this replica stops.
            throw own;
        } catch (RuntimeException broken) {
            return false;
        }
    }
}
