package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;

/**
 * Clients that try a password which is in the configuration of every node, but has been revoked. No server may let them
 * read, also not one that rejoins with an empty disk.
 */
final class LoginLoad extends Sessions {
    private static final List<List<String>> ATTEMPT =
            List.of(List.of("AUTH", "app", "leaked"), List.of("ACL", "WHOAMI"), List.of("GET", "login"));

    LoginLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
    }

    static List<String> directives() {
        return List.of("user app on >leaked ~* +@all");
    }

    @Override
    public void start() throws InterruptedException {
        insist("the password must be changed", "ACL", "SETUSER", "app", "resetpass", ">current");
        for (Server server : cluster.servers()) {
            Progress.await("every server must learn the password", 30, () -> {
                try (Session session = new Session(server, Server.PORT, cluster.log(), "first")) {
                    return session.call("AUTH", "app", "current") instanceof RespReply.Error(String line) ? line : "";
                } catch (IOException e) {
                    return String.valueOf(e.getMessage());
                }
            });
        }
        super.start();
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        while (proceed()) {
            Server server = any(cluster.servers());
            try (Session session = new Session(server, Server.PORT, cluster.log(), client)) {
                List<RespReply> replies = session.call(ATTEMPT);
                if (Session.plain(replies.get(1)).equals("app") && !(replies.getLast() instanceof RespReply.Error)) {
                    throw new Violation("login: " + server + " serves a read to a client with a revoked password");
                }
            }
        }
    }

    /** Every reply was checked when it arrived. */
    @Override
    public void check() {}
}
