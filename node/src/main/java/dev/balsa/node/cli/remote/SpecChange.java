package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.state.metadata.ClusterSpec;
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
final class SpecChange {
    private static final byte[] COMMAND = "BALSA".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SUBCOMMAND = "SETGROUPS".getBytes(StandardCharsets.US_ASCII);

    private final Supplier<ClusterReport> reports;
    private final GroupLeader first;

    SpecChange(Supplier<ClusterReport> reports, ConnectOptions access) {
        this.reports = reports;
        this.first = new GroupLeader(0, reports, access);
    }

    private record Answer(boolean done, ClusterSpec plan) {}

    /** What is wished now. */
    ClusterSpec now() throws IOException, InterruptedException {
        // It is refused, and answered with the plan in force.
        return ask(ClusterSpec.NONE).plan;
    }

    /** Makes the change; returns the plan in force. */
    ClusterSpec apply(UnaryOperator<ClusterSpec> change) throws IOException, InterruptedException {
        ClusterVersions.requireResharding(reports.get());
        Answer answer = new Answer(false, now());
        while (!answer.done) {
            answer = ask(change.apply(answer.plan));
        }
        return answer.plan;
    }

    private Answer ask(ClusterSpec next) throws IOException, InterruptedException {
        if (!(first.ask(COMMAND, SUBCOMMAND, next.toBytes()) instanceof RespReply.Array(List<RespReply> items)
                && items.size() == 2 && items.get(0) instanceof RespReply.Int(long done)
                && items.get(1) instanceof RespReply.Bulk now)) {
            throw new IOException("an answer that was not expected");
        }
        return new Answer(done == 1, ClusterSpec.of(now.bytes()));
    }
}
