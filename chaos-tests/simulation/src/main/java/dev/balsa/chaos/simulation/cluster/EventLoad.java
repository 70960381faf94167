package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Clients that run commands on new keys of several groups, and must receive the keyspace events that Redis sends. */
final class EventLoad extends Sessions {
    private static final String CHANNEL = "__keyspace@0__:";
    /** Each command, whose single letters are keys, and its events. */
    private static final List<List<String>> STEPS = List.of(
            List.of("MSET a 1 b 1", "a new", "a set", "b new", "b set"),
            List.of("MSET a 2 c 2", "a set", "c new", "c set"),
            List.of("RENAME a d", "a rename_from", "d new", "d rename_to"),
            List.of("COPY b a", "a new", "a copy_to"),
            List.of("DEL a b c d", "a del", "b del", "c del", "d del"));

    private long serial;

    EventLoad(Plan plan, Cluster cluster) {
        super(plan, cluster);
    }

    static List<String> directives() {
        return List.of("notify-keyspace-events KAn");
    }

    @Override
    void converse(String client) throws IOException, InterruptedException {
        String prefix = "event:" + ++serial + ":";
        try (Session subscriber = connect(any(cluster.servers()), Server.PORT, client);
                Session writer = connect(any(cluster.servers()), Server.PORT, client)) {
            boolean exact = subscriber.call("PSUBSCRIBE", CHANNEL + prefix + "*") instanceof RespReply.Array;
            for (int i = 0; exact && proceed(); i++) {
                List<String> step = STEPS.get(i % STEPS.size());
                String[] command =
                        step.getFirst().replaceAll("\\b[a-z]\\b", prefix + "$0").split(" ", -1);
                exact = !(writer.call(command) instanceof RespReply.Error);
                List<String> missing = new ArrayList<>(step.subList(1, step.size()));
                while (exact && !missing.isEmpty()) {
                    List<?> message = (List<?>) Session.plain(subscriber.receive(missing));
                    String event =
                            message.get(2).toString().substring((CHANNEL + prefix).length()) + " " + message.get(3);
                    if (!missing.remove(event)) {
                        throw new Violation("events: " + step.getFirst() + " sends '" + event + "' and not " + missing);
                    }
                }
            }
        }
    }

    /** Every event was checked when it arrived. */
    @Override
    public void check() {}
}
