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
    /** Keys with this suffix keep their own TTL. */
    static final String SUFFIX = ":ttl";

    private static final String IN_YEAR_2100 = "4102444800000";
    private static final int WATCHED_MAX = 6;
    private static final int READS = 3;
    private static final int TRANSACTIONS_MAX = 5;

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
                RespReply key = session.call("RANDOMKEY");
                // An error may name the directory of this process, so a key derived from it would not replay.
                accompany(
                        session,
                        key instanceof RespReply.Error
                                ? SUFFIX
                                : Session.plain(key).toString());
                if (random.nextInt(10) == 0 && cluster.scenario().hasAllFeatures()) {
                    watchUntilExpired(session);
                }
                for (int i = 0; i < READS && !watched.isEmpty(); i++) {
                    read(session, any(List.copyOf(watched)));
                }
            }
        }
    }

    private void accompany(Session session, String key) throws IOException {
        String companion = ++serial + SUFFIX;
        if (!key.endsWith(SUFFIX)) {
            var _ = session.call("PEXPIREAT", key, IN_YEAR_2100, "NX");
            if (!key.equals(SlowMigration.KEY)) {
                companion = (key.contains("}") ? key : "{" + key + "}") + companion;
            }
        }
        if (session.call("SET", companion, "1", "PX", any(List.of("1", "20", "300", "5000")))
                instanceof RespReply.Simple) {
            watched.add(companion);
        }
        if (watched.size() > WATCHED_MAX) {
            expired.remove(watched.remove());
        }
    }

    /** A transaction commits only if its watched key has not expired, also if that key is in another group. */
    private void watchUntilExpired(Session session) throws IOException {
        String key = ++serial + SUFFIX;
        var _ = session.call("SET", key, "1", "PX", any(List.of("3", "30", "150")));
        for (int i = 0;
                i < TRANSACTIONS_MAX
                        && session.call("WATCH", key) instanceof RespReply.Simple
                        && Session.plain(session.call("EXISTS", key)).equals(1L);
                i++) {
            List<String> use = random.nextBoolean()
                    ? List.of("COPY", key, ++serial + SUFFIX)
                    : List.of("EXISTS", key, ++serial + SUFFIX);
            RespReply reply = session.call(List.of(List.of("MULTI"), use, List.of("EXEC")))
                    .getLast();
            if (Session.plain(reply).equals(List.of(0L))) {
                throw new Violation("ttls: a transaction commits although its watched key " + key + " has expired");
            }
        }
        var _ = session.call("UNWATCH");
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
