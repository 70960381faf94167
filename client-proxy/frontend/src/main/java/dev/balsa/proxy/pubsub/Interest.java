package dev.balsa.proxy.pubsub;

import dev.balsa.proxy.buffer.ClientHeap;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The number of subscribers of each name in another process. Any number of processes can link to a node, so the names
 * of all of them share one limit. If a name does not fit, the interest becomes <i>partial</i>: the process then gets
 * every message and filters them itself. Guarded by its {@link Broker}.
 */
final class Interest {
    /** The heap of an entry without its name. */
    private static final int ENTRY_BYTES = 80;

    private final Map<ChannelName, Integer> channels = new HashMap<>();
    private final Map<ChannelName, Integer> patterns = new HashMap<>();
    private final Map<ChannelName, Integer> shards = new HashMap<>();
    private final ClientHeap.Account heap;
    /** The size of the largest entry that has not fitted, or 0. */
    private long omittedBytes;

    Interest(ClientHeap.Account heap) {
        this.heap = heap;
    }

    Map<ChannelName, Integer> of(ChannelKind kind) {
        return switch (kind) {
            case CHANNEL -> channels;
            case PATTERN -> patterns;
            case SHARD -> shards;
        };
    }

    void set(ChannelKind kind, ChannelName name, int clients) {
        Map<ChannelName, Integer> counts = of(kind);
        long bytes = bytesOf(name);
        if (clients <= 0) {
            heap.add(counts.remove(name) == null ? 0 : -bytes);
        } else if (counts.containsKey(name)) {
            counts.put(name, clients);
        } else if (heap.fits(bytes)) {
            counts.put(name, clients);
            heap.add(bytes);
        } else {
            omittedBytes = Math.max(omittedBytes, bytes);
        }
    }

    private static long bytesOf(ChannelName name) {
        return (long) ENTRY_BYTES + name.bytes().length;
    }

    boolean isPartial() {
        return omittedBytes > 0;
    }

    /** Returns whether so much of the limit is free that the process should report its names again. */
    boolean hasRoomAgain() {
        return heap.bytes() + omittedBytes < heap.limitBytes() / 2;
    }

    boolean isEmpty() {
        return channels.isEmpty() && patterns.isEmpty() && shards.isEmpty() && !isPartial();
    }

    /** Returns whether this {@link #wants} every message that the other does. */
    boolean covers(Interest other) {
        return isPartial()
                || !other.isPartial()
                        && Arrays.stream(ChannelKind.values())
                                .allMatch(kind -> of(kind).keySet()
                                        .containsAll(other.of(kind).keySet()));
    }

    void clear() {
        for (ChannelKind kind : ChannelKind.values()) {
            heap.add(-of(kind).keySet().stream().mapToLong(Interest::bytesOf).sum());
            of(kind).clear();
        }
        omittedBytes = 0;
    }

    boolean wants(Publication message) {
        return isPartial() || receivers(message) > 0;
    }

    /** Returns the number of known subscriptions that receive the message. */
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
