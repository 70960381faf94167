package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.state.metadata.RestartLease;
import dev.balsa.proto.resp.Args;

/**
 * BALSA LEASE: a node requests permission to stop; see {@link RestartLease}. A member of an older release applies the
 * entry as an error that is discarded and changes nothing, so the command needs no feature gate.
 */
final class RestartLeaseCommand {
    private static final long MILLIS_MAX = 600_000;

    static final Row LEASE = write("lease", -4, RestartLeaseCommand::lease, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc("7.2.0", "O(1)", "Acquires or releases the restart lease, which lets one node stop at a time.");

    private RestartLeaseCommand() {}

    // BALSA LEASE node milliseconds [since]: 0 milliseconds releases the lease, and {@code since} is the start time of
    // a lease whose holder has returned. Replies with whether the lease was granted, its holder, its start and end
    // times, and the current time.
    private static void lease(Call call) {
        Args args = call.args();
        String node = args.text(2);
        if (!node.matches("[0-9a-f]{40}") || args.count() > 5) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        if (!call.readsInteger(3)) {
            return;
        }
        long millis = Math.clamp(call.number(), 0, MILLIS_MAX);
        long over = -1;
        if (args.count() == 5) {
            if (!call.readsInteger(4)) {
                return;
            }
            over = call.number();
        }
        long now = call.state().steadyMillis();
        RestartLease lease = call.state().cluster().stopLease();
        boolean free = lease.isFreeFor(node, now, over);
        if (free) {
            lease = millis == 0 ? RestartLease.NONE : new RestartLease(node, now, now + millis);
            call.state().cluster(call.state().cluster().with(lease));
        }
        call.reply().array(5);
        call.reply().integer(free ? 1 : 0);
        call.reply().bulk(lease.holder());
        call.reply().integer(lease.sinceMillis());
        call.reply().integer(lease.untilMillis());
        call.reply().integer(now);
    }
}
