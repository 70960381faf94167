package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.node.replica.Replica;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Clients that create keys which expire within milliseconds. The change feeds together must have one SET and one DEL
 * for each, also for a key that expires while its slot changes the owner.
 */
final class FeedLoad extends Sessions {
    private static final String PREFIX = "fed:";
    private static final String FEED = "balsa:feed:group:";

    private static final int BURST = 8;
    private static final int TTL_MILLIS_MAX = 400;

    private final List<String> acknowledged = new ArrayList<>();
    private long serial;

    FeedLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
    }

    static List<String> directives() {
        return List.of("feed-max-bytes 64mb");
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        try (Session session = connect(any(cluster.servers()), Server.PORT, client)) {
            while (pause()) {
                List<List<String>> burst = Stream.generate(() -> List.of(
                                "SET",
                                PREFIX + ++serial + TtlLoad.SUFFIX,
                                "1",
                                "PX",
                                Integer.toString(random.nextInt(1, TTL_MILLIS_MAX))))
                        .limit(BURST)
                        .toList();
                List<RespReply> replies = session.call(burst);
                for (int i = 0; i < BURST; i++) {
                    if (replies.get(i) instanceof RespReply.Simple) {
                        acknowledged.add(burst.get(i).get(1));
                        countSuccess();
                    }
                }
            }
        }
    }

    @Override
    public void check() throws InterruptedException {
        Thread.sleep(2 * TTL_MILLIS_MAX);
        Server node = any(cluster.nodes());
        Progress.await("the feeds must have every change", 20, 5_000, () -> missing(node));
    }

    /** A node that has loaded a snapshot lacks changes, but it must say so. */
    private String missing(Server node) {
        Set<String> changes = new HashSet<>();
        List<String> feeds = new ArrayList<>();
        Convergence.groups(cluster).forEach(group -> feeds.add(FEED + group.id()));
        try (Session session = new Session(node, Server.PORT, cluster.log(), "consumer")) {
            for (int i = 0; i < feeds.size(); i++) {
                String error = read(session, feeds.get(i), feeds, changes);
                if (!error.isEmpty()) {
                    String group = Replica.name(Integer.parseInt(feeds.get(i).substring(FEED.length())));
                    return cluster.raft().hasAppliedEachEntry(node.machine(), group) ? node + " replies " + error : "";
                }
            }
        } catch (IOException e) {
            return node.isRetired() ? "" : String.valueOf(e.getMessage());
        }
        return acknowledged.stream()
                .flatMap(key -> Stream.of("SET " + key, "DEL " + key))
                .filter(change -> !changes.contains(change))
                .findFirst()
                .map(change -> node + " lacks " + change)
                .orElse("");
    }

    /** Reads a feed to its end, and adds the feeds that its markers name. Returns an error, or "". */
    private static String read(Session session, String feed, List<String> feeds, Set<String> changes)
            throws IOException {
        String id = "0-0";
        while (true) {
            Object reply = Session.plain(session.call("XREAD", "STREAMS", feed, id));
            if (!(reply instanceof List<?> streams)) {
                return reply instanceof String line && line.matches("-(?!ENDED).*") ? line : "";
            }
            for (Object entry : (List<?>) ((List<?>) streams.getFirst()).getLast()) {
                id = ((List<?>) entry).getFirst().toString();
                List<?> fields = (List<?>) ((List<?>) entry).getLast();
                int at = fields.indexOf("command") + 1;
                if (fields.get(at).equals("BALSA")
                        && !feeds.contains(fields.get(at + 4).toString())) {
                    feeds.add(fields.get(at + 4).toString());
                } else if (fields.size() > at + 2
                        && fields.get(at + 2) instanceof String key
                        && key.startsWith(PREFIX)
                        && !changes.add(fields.get(at) + " " + key)) {
                    throw new Violation("feed: " + fields.get(at) + " " + key + " appears twice");
                }
            }
        }
    }
}
