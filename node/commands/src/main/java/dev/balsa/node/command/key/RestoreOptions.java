package dev.balsa.node.command.key;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.engine.Database;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/**
 * The options of RESTORE. Immutable.
 *
 * @param inPlace whether the key holds the payload of a module value as a string, which arrived in pieces
 * @param idleSeconds -1 = not given
 * @param frequency -1 = not given
 */
record RestoreOptions(boolean replace, boolean absoluteTtl, boolean inPlace, long idleSeconds, int frequency) {
    /** Parses the options from argument 4 on. Returns null after replying with Redis' error. */
    static @Nullable RestoreOptions parse(Call call) {
        Args args = call.args();
        boolean replace = false;
        boolean absoluteTtl = false;
        boolean inPlace = false;
        long idleSeconds = -1;
        int frequency = -1;
        for (int i = 4; i < args.count(); i++) {
            boolean more = i + 1 < args.count();
            if (args.is(i, "REPLACE")) {
                replace = true;
            } else if (args.is(i, "ABSTTL")) {
                absoluteTtl = true;
            } else if (args.is(i, "INPLACE") && args.length(3) == 0 && call.supports(Feature.REDIS_8)) {
                inPlace = true;
            } else if (more && frequency < 0 && args.is(i, "IDLETIME")) {
                if (!call.readsWithin(++i, 0, Long.MAX_VALUE, CommandError.INVALID_IDLETIME)) {
                    return null;
                }
                idleSeconds = call.number();
            } else if (more && idleSeconds < 0 && args.is(i, "FREQ")) {
                if (!call.readsWithin(++i, 0, 255, CommandError.INVALID_FREQ)) {
                    return null;
                }
                frequency = (int) call.number();
            } else {
                call.reply().error(CommandError.SYNTAX);
                return null;
            }
        }
        return new RestoreOptions(replace, absoluteTtl, inPlace, idleSeconds, frequency);
    }

    /** Sets the access statistics of the restored key, if they were given and the eviction policy tracks them. */
    void note(Database db, long ref) {
        if (idleSeconds >= 0) {
            db.setIdleSeconds(ref, idleSeconds);
        }
        if (frequency >= 0) {
            db.setFrequency(ref, frequency);
        }
    }
}
