package dev.balsa.proxy.pubsub;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The subscriptions of one event loop's connections. Owned by the event loop. */
final class LoopChannels {
    private final Map<ChannelKind, Map<ChannelName, Set<Subscriber>>> tables = new EnumMap<>(ChannelKind.class);

    LoopChannels() {
        for (ChannelKind kind : ChannelKind.values()) {
            tables.put(kind, new HashMap<>());
        }
    }

    private Map<ChannelName, Set<Subscriber>> table(ChannelKind kind) {
        return tables.getOrDefault(kind, Map.of());
    }

    void add(ChannelKind kind, ChannelName name, Subscriber subscriber) {
        table(kind).computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(subscriber);
    }

    void remove(ChannelKind kind, ChannelName name, Subscriber subscriber) {
        Set<Subscriber> all = table(kind).get(name);
        if (all != null && all.remove(subscriber) && all.isEmpty()) {
            table(kind).remove(name);
        }
    }

    /** Delivers a message to the subscribers of {@code name}. */
    void deliver(Message message, ChannelKind kind, ChannelName name, boolean alsoFrontends) {
        Set<Subscriber> all = table(kind).get(name);
        if (all == null) {
            return;
        }
        // Iterate over a copy: delivery may disconnect a slow subscriber, which removes it from the set.
        List<Subscriber> now = new ArrayList<>(all);
        for (int i = 0; i < now.size(); i++) {
            Subscriber subscriber = now.get(i);
            if (alsoFrontends || !subscriber.isFrontend()) {
                subscriber.deliver(message);
            }
        }
    }
}
