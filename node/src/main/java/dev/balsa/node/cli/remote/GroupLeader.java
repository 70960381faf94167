package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.IoErrors;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.UserError;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Who leads a group, and runs commands in it; the first group keeps what the cluster shares. Used by one thread. */
final class GroupLeader {
    static final int PAUSE_MILLIS = 300;
    private static final int TIMEOUT_MILLIS = 5_000;
    /** A new leader is found in less. */
    private static final int ATTEMPTS = 10;

    private final int group;
    private final Supplier<ClusterReport> reports;
    private final ConnectOptions access;

    /** @param reports says anew who leads */
    GroupLeader(int group, Supplier<ClusterReport> reports, ConnectOptions access) {
        this.group = group;
        this.reports = reports;
        this.access = access;
    }

    /** Nobody can say it now; a moment later somebody may. */
    static final class NoAnswer extends UserError {
        NoAnswer(String last) {
            super("the cluster cannot answer: " + last);
        }
    }

    RespReply ask(String... command) throws IOException, InterruptedException {
        return ask(RespClient.words(command));
    }

    /**
     * Has its leader run a command.
     *
     * @throws UserError its error reply
     * @throws NoAnswer if no leader is found
     */
    RespReply ask(byte[]... command) throws IOException, InterruptedException {
        byte[][] enveloped = new byte[command.length + 3][];
        enveloped[0] = "BALSA".getBytes(StandardCharsets.US_ASCII);
        enveloped[1] = "GROUP".getBytes(StandardCharsets.US_ASCII);
        enveloped[2] = Integer.toString(group).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(command, 0, enveloped, 3, command.length);
        String last = "group " + group + " has no leader";
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            ClusterMap.Node leader = reports.get().leads().stream()
                    .filter(lead -> lead.group().id() == group).findFirst()
                    .orElseThrow(() -> new NoAnswer("group " + group + " has ended")).leader();
            if (leader != null && leader.clusterPort() == 0) {
                throw new UserError("the server at " + ClusterReport.addressOf(leader) + " takes such commands on its"
                        + " cluster-port only, and has none: set it and start the server again");
            }
            if (leader != null) {
                try (RespClient client = RespClient.open(leader.clusterAddress(), access, TIMEOUT_MILLIS)) {
                    return client.ask(enveloped);
                } catch (UserError e) {
                    last = String.valueOf(e.getMessage());
                    if (!last.startsWith("MOVED") && !last.startsWith("CLUSTERDOWN") && !last.startsWith("TRYAGAIN")) {
                        throw e;
                    }
                } catch (IOException e) {
                    last = IoErrors.reason(e);
                }
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        throw new NoAnswer(last);
    }
}
