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
 * in the same slots that expire within milliseconds. Such a key must never return once it was missing.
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
                if (session.call("RANDOMKEY") instanceof RespReply.Bulk bulk) {
                    accompany(session, Session.plain(bulk).toString());
                }
                for (String key : List.copyOf(watched)) {
                    read(session, key);
                }
            }
        }
    }

    private void accompany(Session session, String key) throws IOException {
        if (key.endsWith(SUFFIX)) {
            return;
        }
        var _ = session.call("PEXPIREAT", key, IN_YEAR_2100, "NX");
        String companion = (key.contains("}") ? key : "{" + key + "}") + ++serial + SUFFIX;
        if (session.call("SET", companion, "1", "PX", any(List.of("1", "20", "300"))) instanceof RespReply.Simple) {
            watched.add(companion);
        }
        if (watched.size() > WATCHED_MAX) {
            expired.remove(watched.remove());
        }
    }

    private void read(Session session, String key) throws IOException {
        boolean wasMissing = expired.contains(key);
        RespReply reply = session.call("GET", key);
        if (reply instanceof RespReply.Null) {
            expired.add(key);
        } else if (wasMissing && reply instanceof RespReply.Bulk) {
            throw new Violation("ttls: " + key + " returns after it has expired");
        }
    }

    /** Every reply was checked when it arrived. */
    @Override
    public void check() {}
}
