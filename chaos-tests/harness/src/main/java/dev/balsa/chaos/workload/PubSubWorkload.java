package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.check.MessageOrder;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Two in three clients publish numbers, and the others subscribe. A number travels by PUBLISH, by PUBLISH in a script,
 * or as the key of a keyspace event. Each connection is a separate session.
 */
final class PubSubWorkload implements Workload {
    private static final String CHANNEL = "pubsub";
    private static final String EVENTS = "__keyevent@0__:del";
    private static final String PREFIX = "pubsub:";
    private static final List<String> SCRIPTS = List.of(
            "return redis.call('PUBLISH', '" + CHANNEL + "', KEYS[1])",
            "redis.call('SET', KEYS[1], 1) return redis.call('DEL', KEYS[1])");
    private static final int LISTEN_MILLIS = 100;

    private final Map<Integer, Session> sessions = new ConcurrentHashMap<>();
    private final AtomicLong lastSession = new AtomicLong();
    private long message;

    private record Session(Client client, long id) {}

    @Override
    public List<String> directives() {
        return List.of("notify-keyspace-events Eg");
    }

    @Override
    public Operation next(Random random, int number) {
        if (number % 3 == 1) {
            return new Operation("listen", Value.nil(), client -> {
                Session session = sessions.get(number);
                if (session == null || session.client != client) {
                    client.subscribe(CHANNEL, EVENTS);
                    session = begin(number, client);
                }
                List<Value> messages = new ArrayList<>();
                for (String text : client.messages(LISTEN_MILLIS)) {
                    if (text.startsWith(PREFIX)) {
                        messages.add(Value.of(Long.parseLong(text.substring(PREFIX.length()))));
                    }
                }
                Map<String, Value> received = new LinkedHashMap<>();
                received.put("session", Value.of(session.id));
                received.put("messages", Value.vector(messages));
                return Value.table(received);
            });
        }
        long fresh = ++message;
        int script = random.nextInt(2 * SCRIPTS.size());
        return new Operation("publish", Value.of(fresh), client -> {
            Session session = sessions.get(number);
            if (session == null || session.client != client) {
                session = begin(number, client);
            }
            if (script < SCRIPTS.size()) {
                client.write("EVAL", SCRIPTS.get(script), "1", PREFIX + fresh);
                // The keys belong to several groups, whose messages are not ordered relative to each other.
                return Value.numbers(List.of(fresh, MessageOrder.NO_ORDER));
            }
            client.write("PUBLISH", CHANNEL, PREFIX + fresh);
            return Value.numbers(List.of(fresh, session.id));
        });
    }

    private Session begin(int number, Client client) {
        Session session = new Session(client, lastSession.incrementAndGet());
        sessions.put(number, session);
        return session;
    }

    @Override
    public Checker checker() {
        return new MessageOrder();
    }
}
