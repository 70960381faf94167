package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;

/**
 * Clients that block on a key with one connection, and push to it with another. Unless the first connection is closed,
 * it gets each element, also if the reply was lost between two servers.
 */
final class HandoffLoad extends Sessions {
    /** Each blocking command, and the command that serves it. */
    private static final List<List<String>> PAIRS = List.of(
            List.of("BLPOP $key 0", "RPUSH $key $value"),
            List.of("BLPOP $key:empty $key 0", "RPUSH $key $value"),
            List.of("BLMOVE $key $key:taken LEFT LEFT 0", "RPUSH $key $value"),
            List.of("BZPOPMIN $key 0", "ZADD $key 1 $value"));

    private long serial;

    HandoffLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        String key = "handoff:" + ++serial;
        try (Session consumer = connect(any(cluster.servers()), Server.PORT, client);
                Session producer = connect(any(cluster.servers()), Server.PORT, client)) {
            for (boolean more = true; more; ) {
                String value = "<" + ++serial + ">";
                List<List<String>> pair = any(PAIRS).stream()
                        .map(line -> List.of(line.replace("$key", key)
                                .replace("$value", value)
                                .split(" ", -1)))
                        .toList();
                consumer.send(List.of(pair.getFirst()));
                more = proceed();
                RespReply pushed = producer.call(List.of(pair.getLast())).getFirst();
                RespReply reply = pushed instanceof RespReply.Error ? pushed : consumer.receive(pair.getFirst());
                if (reply instanceof RespReply.Error) {
                    return;
                }
                if (!Session.plain(reply).toString().contains(value)) {
                    throw new Violation(
                            "handoff: " + pair.getFirst() + " returns " + Session.plain(reply) + ", and not " + value);
                }
            }
        }
    }

    /** Every reply was checked when it arrived. */
    @Override
    public void check() {}
}
