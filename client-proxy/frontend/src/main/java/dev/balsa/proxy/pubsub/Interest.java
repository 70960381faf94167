package dev.balsa.proxy.pubsub;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** The number of subscribers of each name in another process. Guarded by its {@link Broker}. */
final class Interest {
    private final Map<ChannelName, Integer> channels = new HashMap<>();
    private final Map<ChannelName, Integer> patterns = new HashMap<>();
    private final Map<ChannelName, Integer> shards = new HashMap<>();

    Map<ChannelName, Integer> of(ChannelKind kind) {
        return switch (kind) {
            case CHANNEL -> channels;
            case PATTERN -> patterns;
            case SHARD -> shards;
        };
    }

    void set(ChannelKind kind, ChannelName name, int clients) {
        if (clients > 0) {
            of(kind).put(name, clients);
        } else {
            of(kind).remove(name);
        }
    }

    boolean isEmpty() {
        return channels.isEmpty() && patterns.isEmpty() && shards.isEmpty();
    }

    /** Returns whether this has subscribers of every name that the other has. */
    boolean covers(Interest other) {
        return Arrays.stream(ChannelKind.values())
                .allMatch(kind -> of(kind).keySet().containsAll(other.of(kind).keySet()));
    }

    void clear() {
        channels.clear();
        patterns.clear();
        shards.clear();
    }

    /** Returns the number of subscriptions that receive the message. */
    int receivers(Publication message) {
        if (isEmpty()) {
            return 0;
        }
        int receivers = of(message.kind()).getOrDefault(message.channel(), 0);
        if (message.kind() == ChannelKind.CHANNEL && !patterns.isEmpty()) {
            for (Map.Entry<ChannelName, Integer> pattern : patterns.entrySet()) {
                receivers += pattern.getKey().matches(message.channel()) ? pattern.getValue() : 0;
            }
        }
        return receivers;
    }
}
