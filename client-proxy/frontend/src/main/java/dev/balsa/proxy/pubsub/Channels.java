package dev.balsa.proxy.pubsub;

import dev.balsa.proto.command.Glob;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/*
 * A message reaches every subscriber of the cluster once:
 *
 *     publisher ──► node A ──► clients of A
 *                       └────► one link for each process with a subscriber ──► its clients
 *
 * A message is published on one node, which delivers it to its own clients and to the links of other frontends, which
 * subscribe there like any client. A message received over a link is delivered to clients only, never to another link.
 * A frontend subscribes on every node to the channels of its own clients (MessageSource), so a node sends only to
 * processes with subscribers. A publisher's order is preserved by its node's event loop, by each link, and by each
 * event loop here.
 */

/**
 * The channels of a process and their subscribers. Thread-safe: each event loop owns the table of its connections, and
 * the totals are kept separately.
 */
public final class Channels {
    /** Subscribers of one name in this process. */
    private record Count(int clients, int frontends) {
        int all() {
            return clients + frontends;
        }
    }

    private static final Count NOBODY = new Count(0, 0);

    private final ConcurrentHashMap<EventLoop, LoopChannels> loops = new ConcurrentHashMap<>();
    private final Map<ChannelKind, ConcurrentHashMap<ChannelName, Count>> counts = new EnumMap<>(ChannelKind.class);
    private volatile MessageSource source = MessageSource.NONE;

    public Channels() {
        for (ChannelKind kind : ChannelKind.values()) {
            counts.put(kind, new ConcurrentHashMap<>());
        }
    }

    /** Sets the source that is notified of the local clients' subscriptions. Must be called before there are any. */
    public void source(MessageSource from) {
        source = from;
    }

    public MessageSource source() {
        return source;
    }

    private ConcurrentHashMap<ChannelName, Count> of(ChannelKind kind) {
        return counts.computeIfAbsent(kind, _ -> new ConcurrentHashMap<>());
    }

    private LoopChannels loop(EventLoop loop) {
        return loops.computeIfAbsent(loop, _ -> new LoopChannels());
    }

    // -- subscriptions ------------------------------------------------------------------------------------------

    /** Announces a subscription that {@link #add} makes effective when it is established everywhere. */
    public void want(ChannelKind kind, ChannelName name, boolean frontend) {
        of(kind).compute(name, (_, count) -> {
            Count now = count == null ? NOBODY : count;
            if (!frontend && now.clients == 0) {
                source.wanted(kind, name);
            }
            return frontend ? new Count(now.clients, now.frontends + 1) : new Count(now.clients + 1, now.frontends);
        });
    }

    /** Reverts {@link #want}. */
    public void unwant(ChannelKind kind, ChannelName name, boolean frontend) {
        of(kind).computeIfPresent(name, (_, count) -> {
            if (!frontend && count.clients == 1) {
                source.unwanted(kind, name);
            }
            Count now = frontend ? new Count(count.clients, count.frontends - 1)
                    : new Count(count.clients - 1, count.frontends);
            return now.all() == 0 ? null : now;
        });
    }

    /** Starts the delivery of messages. Called on the subscriber's event loop. */
    public void add(EventLoop loop, ChannelKind kind, ChannelName name, Subscriber subscriber) {
        loop(loop).add(kind, name, subscriber);
    }

    /** Stops the delivery of messages. Called on the subscriber's event loop. */
    public void remove(EventLoop loop, ChannelKind kind, ChannelName name, Subscriber subscriber) {
        loop(loop).remove(kind, name, subscriber);
    }

    // -- messages -----------------------------------------------------------------------------------------------

    /**
     * Publishes a message in this process, from any thread; the messages of one thread keep their order.
     *
     * @param kind {@code CHANNEL} or {@code SHARD}
     * @return the number of receiving subscriptions; another process counts as one, however many subscribers it has
     */
    public int publish(ChannelKind kind, byte[] channel, byte[] payload) {
        ChannelName name = new ChannelName(channel);
        Count count = of(kind).get(name);
        List<ChannelName> patterns = kind == ChannelKind.CHANNEL ? matching(channel) : List.of();
        if (count == null && patterns.isEmpty()) {
            return 0;
        }
        int receivers = count == null ? 0 : count.all();
        for (ChannelName pattern : patterns) {
            receivers += subscribers(ChannelKind.PATTERN, pattern);
        }
        onEveryLoop(table -> {
            if (count != null) {
                table.deliver(new Message(kind, name, channel, payload), kind, name, true);
            }
            for (ChannelName pattern : patterns) {
                table.deliver(new Message(ChannelKind.PATTERN, pattern, channel, payload), ChannelKind.PATTERN,
                        pattern, true);
            }
        });
        return receivers;
    }

    /** Returns the subscribed patterns that match the channel. */
    private List<ChannelName> matching(byte[] channel) {
        Map<ChannelName, Count> patterns = of(ChannelKind.PATTERN);
        if (patterns.isEmpty()) {
            return List.of();
        }
        List<ChannelName> matching = new ArrayList<>();
        for (ChannelName pattern : patterns.keySet()) {
            if (matches(pattern.bytes(), channel)) {
                matching.add(pattern);
            }
        }
        return matching;
    }

    private static boolean matches(byte[] pattern, byte[] text) {
        return Glob.matches(pattern, 0, pattern.length, text, 0, text.length);
    }

    /** Delivers a message from another process to local clients only, not to links. */
    public void received(ChannelKind kind, byte[] subscription, byte[] channel, byte[] payload) {
        ChannelName name = new ChannelName(subscription);
        if (of(kind).containsKey(name)) {
            onEveryLoop(table -> table.deliver(new Message(kind, name, channel, payload), kind, name, false));
        }
    }

    private void onEveryLoop(Consumer<LoopChannels> delivery) {
        loops.forEach((loop, table) -> {
            if (loop.inEventLoop()) {
                delivery.accept(table);
            } else {
                loop.execute(() -> delivery.accept(table));
            }
        });
    }

    // -- statistics ---------------------------------------------------------------------------------------------

    /** Number of names with at least one subscriber. */
    public int names(ChannelKind kind) {
        return of(kind).size();
    }

    /** Returns the subscribed names that match the pattern, or all of them if it is null. */
    public List<ChannelName> names(ChannelKind kind, byte @Nullable [] pattern) {
        return of(kind).keySet().stream().filter(name -> pattern == null || matches(pattern, name.bytes())).toList();
    }

    /** Subscribers of a name; another process counts as one. */
    public int subscribers(ChannelKind kind, ChannelName name) {
        return of(kind).getOrDefault(name, NOBODY).all();
    }
}
