package dev.balsa.node.admin;

import dev.balsa.proto.internal.InternalCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** WAIT and WAITAOF, in which the followers of a group count as its replicas. Immutable. */
public record WaitCommands(FollowerCounts copies) {
    public List<AdminRow> table() {
        return List.of(
                new AdminRow("wait", this::await),
                new AdminRow("waitaof", this::awaitAof),
                new AdminRow(InternalCommand.ACKED, copies::answer));
    }

    // WAIT numreplicas timeout
    private void await(AdminCall call) {
        Long wanted = call.number(1, "value is not an integer or out of range");
        Long timeout = wanted == null ? null : timeout(call, 2);
        if (wanted != null && timeout != null) {
            new ReplicaWait(call, wanted, timeout, copies, (reply, replicas) -> reply.integer(replicas)).start();
        }
    }

    /** Parses a timeout in milliseconds. On failure, writes the error and returns null. */
    private static @Nullable Long timeout(AdminCall call, int i) {
        Long millis = call.number(i, "timeout is not an integer or out of range");
        if (millis == null) {
            return null;
        }
        boolean tooLong = millis > Long.MAX_VALUE - System.currentTimeMillis();
        if (millis < 0 || tooLong) {
            call.reply().error(tooLong ? "ERR timeout is out of range" : "ERR timeout is negative");
            return null;
        }
        return millis;
    }

    // WAITAOF numlocal numreplicas timeout
    private void awaitAof(AdminCall call) {
        Long local = call.number(1, "value is not an integer or out of range");
        if (local != null && (local < 0 || local > 1)) {
            call.reply().error("ERR value is out of range, value must between 0 and 1");
            return;
        }
        Long wanted = local == null ? null : call.number(2, "value is not an integer or out of range");
        Long timeout = wanted == null ? null : timeout(call, 3);
        if (wanted == null || timeout == null) {
            return;
        }
        // A follower syncs an entry before acknowledging it, and the leader syncs before counting its own copy.
        new ReplicaWait(call, wanted, timeout, copies, (reply, replicas) -> {
                    reply.array(2);
                    reply.integer(1);
                    reply.integer(replicas);
                })
                .start();
    }
}
