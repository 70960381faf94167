package dev.balsa.proxy.transaction;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.script.ScriptRights;
import java.util.List;

/**
 * A command queued for EXEC. Immutable.
 *
 * @param user the user whose permissions a script gets
 * @param own true if the connection answers it instead of a group
 * @param denied the error to reply with; empty if the command runs
 */
record Queued(CommandEntry entry, Args args, int database, User user, boolean own, String denied) {
    Queued deny(String line) {
        return new Queued(entry, args, database, user, true, line);
    }

    Queued as(User other) {
        return new Queued(entry, args, database, other, own, denied);
    }

    /** Appends the commands that groups execute. Returns whether any of them is rejected when memory is full. */
    static boolean append(List<Queued> queue, RequestBuilder words) {
        boolean denied = false;
        for (Queued one : queue) {
            if (one.own) {
                continue;
            }
            denied |= one.entry.spec().has(CommandFlag.DENYOOM);
            words.add(Integer.toString(one.database));
            Args sent = ScriptRights.along(one.user, one.entry, one.args);
            words.add(Integer.toString(sent.count()));
            words.addAll(sent);
        }
        return denied;
    }
}
