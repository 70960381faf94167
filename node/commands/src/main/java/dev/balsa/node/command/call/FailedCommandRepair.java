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
 * A command that throws has completed some of its steps. They are the same on every replica, because they are a
 * function of entry and state. The intermediate state may violate the invariants of a value: a collection may be empty,
 * or a tree may lack an element that its table has. A replica restored from a snapshot would not reproduce that state.
 * Each key of the command is therefore rebuilt from its elements, as loading a snapshot would do. A key that is empty
 * or unreadable is deleted.
 */

/** Rebuilds the keys of a command that threw. Runs only on that error path. Stateless. */
final class FailedCommandRepair {
    private FailedCommandRepair() {}

    /** @param changes the keyspace's change count when the command started */
    static void repair(Command command, Call call, long changes) {
        Keyspace keyspace = call.keyspace();
        keyspace.endHousekeeping();
        if (keyspace.changeCount() == changes || !command.spec().isWrite() || command.writesByScript()) {
            // Nothing changed, or only through the commands of a script, which are repaired individually.
            return;
        }
        Args args = call.args();
        if (command.spec().has(CommandFlag.MOVABLEKEYS)
                || command.spec().keySpecs().isEmpty()) {
            // The keys are not all known, so any argument may be one.
            for (int i = 1; i < args.count(); i++) {
                repair(call, i);
            }
        } else {
            SpecTable.keys(command.spec(), args, i -> repair(call, i));
        }
    }

    private static void repair(Call call, int i) {
        Keyspace keyspace = call.keyspace();
        byte[] key = call.args().copy(i);
        for (int database = 0; database < keyspace.databases(); database++) {
            Database db = keyspace.database(database);
            long ref = db.size() == 0 ? Keyspace.MISSING : db.find(key, 0, key.length);
            if (ref != Keyspace.MISSING && db.type(ref) != ValueType.STRING && !renewed(call, db, key, ref)) {
                db.remove(key, 0, key.length);
            }
        }
    }

    /** Rebuilds a value. Returns false if it is empty or unreadable. */
    private static boolean renewed(Call call, Database db, byte[] key, long ref) {
        try {
            if (db.isLarge(ref)) {
                return LargeValueRebuild.ofLarge(db, key, ref);
            }
            byte[] payload = ValueCopies.encodeWithStatistics(call, db, ref);
            return ValueCopies.restore(call, payload, 0, payload.length, db, key, db.expireAtMillis(ref))
                    == DumpPayload.Restored.DONE;
        } catch (OutOfSpaceException own) {
            // The other replicas have completed the repair, so this one must stop.
            throw own;
        } catch (RuntimeException broken) {
            return false;
        }
    }
}
