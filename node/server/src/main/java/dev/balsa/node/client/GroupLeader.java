package dev.balsa.node.client;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** Who leads a group, and runs commands in it; the first group keeps what the cluster shares. Used by one thread. */
public final class GroupLeader {
    public static final int PAUSE_MILLIS = 300;
    private static final int TIMEOUT_MILLIS = 5_000;
    /** A new leader is found in less. */
    private static final int ATTEMPTS = 10;

    private final int group;
    private final Supplier<ClusterReport> reports;
    private final ConnectOptions access;

    /** @param reports says anew who leads */
    public GroupLeader(int group, Supplier<ClusterReport> reports, ConnectOptions access) {
        this.group = group;
        this.reports = reports;
        this.access = access;
    }

    /** Nobody can say it now; a moment later somebody may. */
    public static final class NoAnswer extends UserError {
        NoAnswer(String last) {
            super("the cluster cannot answer: " + last);
        }
    }

    /**
     * Has its leader run a command.
     *
     * @throws UserError its error reply
     * @throws NoAnswer if no leader is found
     */
    public RespReply ask(byte[]... command) throws IOException, InterruptedException {
        byte[][] enveloped = InternalCommand.GROUP.array(group, List.of(command));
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
