package dev.balsa.node.cli.remote;

import dev.balsa.node.engine.shared.GroupPlan;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Changes what is wished of the groups. The first one keeps it: a change is worked out here and written there if nobody
 * else was faster, else worked out again. Used by one thread.
 */
final class PlanChange {
    private static final byte[] COMMAND = "BALSA".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SUBCOMMAND = "SETGROUPS".getBytes(StandardCharsets.US_ASCII);

    private final Supplier<ClusterReport> reports;
    private final GroupLeader first;

    PlanChange(Supplier<ClusterReport> reports, Access access) {
        this.reports = reports;
        this.first = new GroupLeader(0, reports, access);
    }

    private record Answer(boolean done, GroupPlan plan) {}

    /** What is wished now. */
    GroupPlan now() throws IOException, InterruptedException {
        // It is refused, and answered with the plan in force.
        return ask(GroupPlan.NONE).plan;
    }

    /** Makes the change; returns the plan in force. */
    GroupPlan apply(UnaryOperator<GroupPlan> change) throws IOException, InterruptedException {
        Levels.requireResharding(reports.get());
        Answer answer = new Answer(false, now());
        while (!answer.done) {
            answer = ask(change.apply(answer.plan));
        }
        return answer.plan;
    }

    private Answer ask(GroupPlan next) throws IOException, InterruptedException {
        if (!(first.ask(COMMAND, SUBCOMMAND, next.toBytes()) instanceof RespReply.Array(List<RespReply> items)
                && items.size() == 2 && items.get(0) instanceof RespReply.Int(long done)
                && items.get(1) instanceof RespReply.Bulk now)) {
            throw new IOException("an answer that was not expected");
        }
        return new Answer(done == 1, GroupPlan.of(now.bytes()));
    }
}
