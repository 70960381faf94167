package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;

/** A client flushes a database, and at once reads one of its keys at another node, which must not find it. */
record VisibleFlush(Cluster cluster, Target target) {
    private static final int ROUNDS = 10;

    void run() {
        for (int i = 0; i < ROUNDS; i++) {
            String key = "flushed" + target.random.nextLong();
            try (Session writer = connect("flusher");
                    Session reader = connect("reader")) {
                if (succeeds(writer, "SELECT", ArbitraryLoad.DATABASE)
                        && succeeds(reader, "SELECT", ArbitraryLoad.DATABASE)
                        && succeeds(writer, "SET", key, "old")
                        && succeeds(reader, "GET", key)
                        && succeeds(writer, "FLUSHDB")
                        && reader.call("GET", key) instanceof RespReply.Bulk) {
                    throw new Violation(key + " is visible after FLUSHDB");
                }
            } catch (IOException e) {
                cluster.log().trace("the flush has lost its connection: " + e.getMessage());
            }
        }
    }

    private Session connect(String client) throws IOException {
        return new Session(target.any(cluster.nodes()), Server.PORT, cluster.log(), client);
    }

    private static boolean succeeds(Session session, String... command) throws IOException {
        return !(session.call(command) instanceof RespReply.Error);
    }
}
