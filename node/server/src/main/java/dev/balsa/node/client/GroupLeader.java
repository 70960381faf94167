package dev.balsa.node.client;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** Finds the leader of a group and runs commands on it. Group 0 stores the cluster's metadata. Used by one thread. */
public final class GroupLeader {
    public static final int PAUSE_MILLIS = 300;
    private static final int TIMEOUT_MILLIS = 5_000;
    /** Enough attempts to outlast an election. */
    private static final int ATTEMPTS = 10;

    private final int group;
    private final Supplier<ClusterReport> reports;
    private final ConnectOptions access;

    /** @param reports supplies a fresh report, to find the current leader */
    public GroupLeader(int group, Supplier<ClusterReport> reports, ConnectOptions access) {
        this.group = group;
        this.reports = reports;
        this.access = access;
    }

    /** No leader is available; a retry may succeed. */
    public static final class NoAnswer extends UserError {
        NoAnswer(String last) {
            super("the cluster is unavailable: " + last);
        }
    }

    /**
     * Runs a command on the group's leader.
     *
     * @throws UserError with the text of an error reply
     * @throws NoAnswer if no leader is found
     */
    public RespReply ask(byte[]... command) throws IOException, InterruptedException {
        byte[][] enveloped = InternalCommand.GROUP.array(group, List.of(command));
        String last = "group " + group + " has no leader";
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            ClusterMap.Node leader = reports.get().leads().stream()
                    .filter(lead -> lead.group().id() == group)
                    .findFirst()
                    .orElseThrow(() -> new NoAnswer("group " + group + " has been removed"))
                    .leader();
            if (leader != null && leader.clusterPort() == 0) {
                throw new UserError("the server at " + ClusterReport.addressOf(leader) + " has no cluster-port, which"
                        + " this command requires: set it and restart the server");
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

    /** Waits before a retry, for callers that report an interrupt as a {@link UserError}. */
    public static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserError("interrupted");
        }
    }
}
