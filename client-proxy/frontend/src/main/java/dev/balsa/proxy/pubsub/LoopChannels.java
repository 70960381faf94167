package dev.balsa.proxy.pubsub;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The subscriptions of one event loop's connections. Owned by the event loop, except for {@link #submit}. */
final class LoopChannels {
    private final Map<ChannelKind, Map<ChannelName, Set<Subscriber>>> tables = new EnumMap<>(ChannelKind.class);

    private final Queue<Consumer<LoopChannels>> deliveries = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final EventLoop loop;

    LoopChannels(EventLoop loop) {
        this.loop = loop;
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

    /** Runs a delivery on the loop, after all that any thread has submitted before. */
    void submit(Consumer<LoopChannels> delivery) {
        if (loop.inEventLoop() && deliveries.isEmpty()) {
            delivery.accept(this);
            return;
        }
        deliveries.add(delivery);
        if (scheduled.compareAndSet(false, true) && !loop.isShuttingDown()) {
            loop.execute(this::drain);
        }
    }

    private void drain() {
        scheduled.set(false);
        for (int left = deliveries.size(); left > 0; left--) {
            deliveries.remove().accept(this);
        }
    }

    void disconnectClients() {
        tables.values().stream()
                .flatMap(table -> table.values().stream())
                .flatMap(Set::stream)
                .distinct()
                .filter(subscriber -> !subscriber.isFrontend())
                .toList()
                .forEach(Subscriber::disconnect);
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
