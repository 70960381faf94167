package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A client that brings TTLs to the other workloads. It gives their keys a TTL that outlasts the run, and creates keys
 * in the same slots that expire within milliseconds. Such a key keeps its TTL, and never returns once it was missing.
 */
final class TtlLoad extends Sessions {
    private static final String SUFFIX = ":ttl";
    private static final String IN_YEAR_2100 = "4102444800000";
    private static final int WATCHED_MAX = 8;

    private final Deque<String> watched = new ArrayDeque<>();
    private final Set<String> expired = new HashSet<>();
    private long serial;

    TtlLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        try (Session session = connect(any(cluster.servers()), Server.PORT, client)) {
            while (random.nextInt(20) > 0 && proceed()) {
                accompany(session, Session.plain(session.call("RANDOMKEY")).toString());
                for (String key : List.copyOf(watched)) {
                    read(session, key);
                }
            }
        }
    }

    private void accompany(Session session, String key) throws IOException {
        String companion = ++serial + SUFFIX;
        if (!key.endsWith(SUFFIX)) {
            var _ = session.call("PEXPIREAT", key, IN_YEAR_2100, "NX");
            companion = (key.contains("}") ? key : "{" + key + "}") + companion;
        }
        if (session.call("SET", companion, "1", "PX", any(List.of("1", "20", "300", "5000")))
                instanceof RespReply.Simple) {
            watched.add(companion);
        }
        if (watched.size() > WATCHED_MAX) {
            expired.remove(watched.remove());
        }
    }

    private void read(Session session, String key) throws IOException {
        boolean wasMissing = expired.contains(key);
        Object reply = Session.plain(session.call("PTTL", key));
        if (reply.equals(-2L)) {
            expired.add(key);
        } else if (reply.equals(-1L) || wasMissing && reply instanceof Long) {
            throw new Violation("ttls: " + key + (wasMissing ? " returns after it has expired" : " has lost its TTL"));
        }
    }

    /** Every reply was checked when it arrived. */
    @Override
    public void check() {}
}
