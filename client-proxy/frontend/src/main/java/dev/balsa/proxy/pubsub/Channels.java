package dev.balsa.proxy.pubsub;

import dev.balsa.proxy.buffer.ClientHeap;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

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

    /** The heap of a subscription without its name, if it is the only one of that name. */
    private static final int SUBSCRIPTION_BYTES = 340;
    /** A link that reconnects copies all names into buffers, so a long name counts this many times. */
    private static final int NAME_COPIES = 8;

    private static final Count NO_SUBSCRIBERS = new Count(0, 0);

    private final ConcurrentHashMap<EventLoop, LoopChannels> loops = new ConcurrentHashMap<>();
    private final Map<ChannelKind, ConcurrentHashMap<ChannelName, Count>> counts = new EnumMap<>(ChannelKind.class);
    private final AtomicInteger subscriptions = new AtomicInteger();
    private final ClientHeap.Account heap;
    private final LongAdder gaps = new LongAdder();
    private volatile MessageSource source = MessageSource.NONE;

    Channels(ClientHeap.Account heap) {
        this.heap = heap;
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
        return loops.computeIfAbsent(loop, _ -> new LoopChannels(loop));
    }

    // -- subscriptions ------------------------------------------------------------------------------------------

    /** Returns the error for subscriptions that exceed the limit of the process or the free heap, or "". */
    public String refusal(Collection<ChannelName> names) {
        return names.isEmpty()
                        || heap.fits(names.stream().mapToLong(Channels::bytesOf).sum())
                ? ""
                : heap.refusal("subscriptions", "unsubscribe");
    }

    private static long bytesOf(ChannelName name) {
        return Math.max((long) SUBSCRIPTION_BYTES + name.bytes().length, (long) NAME_COPIES * name.bytes().length);
    }

    /** Announces a subscription that {@link #add} makes effective when it is established everywhere. */
    public void want(ChannelKind kind, ChannelName name, boolean frontend) {
        subscriptions.incrementAndGet();
        heap.add(bytesOf(name));
        of(kind).compute(name, (_, count) -> {
            Count now = count == null ? NO_SUBSCRIBERS : count;
            if (!frontend) {
                source.counted(kind, name, now.clients + 1);
            }
            return frontend ? new Count(now.clients, now.frontends + 1) : new Count(now.clients + 1, now.frontends);
        });
    }

    /** Reverts {@link #want}. */
    public void unwant(ChannelKind kind, ChannelName name, boolean frontend) {
        subscriptions.decrementAndGet();
        heap.add(-bytesOf(name));
        of(kind).computeIfPresent(name, (_, count) -> {
            if (!frontend) {
                source.counted(kind, name, count.clients - 1);
            }
            Count now = frontend
                    ? new Count(count.clients, count.frontends - 1)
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
     * Delivers a message to the subscribers in this process, from any thread.
     *
     * @param alsoFrontends whether the links of an older release receive it
     * @return the number of receiving subscriptions
     */
    public int deliver(Publication message, boolean alsoFrontends) {
        int receivers = subscribers(message.kind(), message.channel());
        if (receivers > 0) {
            deliver(message.kind(), message.channel(), message, alsoFrontends);
        }
        for (ChannelName pattern : matching(message)) {
            receivers += subscribers(ChannelKind.PATTERN, pattern);
            deliver(ChannelKind.PATTERN, pattern, message, alsoFrontends);
        }
        return receivers;
    }

    /** Delivers a message to the subscribers of one channel or pattern. */
    public void deliver(ChannelKind kind, ChannelName name, Publication message, boolean alsoFrontends) {
        byte[] channel = message.channel().bytes();
        for (LoopChannels loop : loops.values()) {
            loop.submit(table ->
                    table.deliver(new Message(kind, name, channel, message.payload()), kind, name, alsoFrontends));
        }
    }

    /** Returns the number of subscriptions that {@link #deliver(Publication, boolean)} would reach. */
    int receivers(Publication message) {
        return subscribers(message.kind(), message.channel())
                + matching(message).stream()
                        .mapToInt(pattern -> subscribers(ChannelKind.PATTERN, pattern))
                        .sum();
    }

    /** Returns the subscribed patterns that match the message. */
    public List<ChannelName> matching(Publication message) {
        Map<ChannelName, Count> patterns = of(ChannelKind.PATTERN);
        if (patterns.isEmpty() || message.kind() == ChannelKind.SHARD) {
            return List.of();
        }
        List<ChannelName> matching = new ArrayList<>();
        for (ChannelName pattern : patterns.keySet()) {
            if (pattern.matches(message.channel())) {
                matching.add(pattern);
            }
        }
        return matching;
    }

    /** Closes the connections of all subscribers, after the messages that have been delivered. */
    void disconnectClients() {
        gaps.increment();
        loops.values().forEach(loop -> loop.submit(LoopChannels::disconnectClients));
    }

    // -- statistics ---------------------------------------------------------------------------------------------

    /** The number of times that the subscribers were disconnected because messages may have been lost. */
    public long gaps() {
        return gaps.sum();
    }

    boolean isEmpty() {
        return subscriptions.get() == 0;
    }

    public boolean hasClients() {
        return counts.values().stream()
                .anyMatch(names -> names.values().stream().anyMatch(count -> count.clients > 0));
    }

    /** Number of names with at least one subscriber. */
    public int names(ChannelKind kind) {
        return of(kind).size();
    }

    Set<ChannelName> subscribed(ChannelKind kind) {
        return of(kind).keySet();
    }

    /** Subscribers of a name; a process of an older release counts as one. */
    public int subscribers(ChannelKind kind, ChannelName name) {
        return of(kind).getOrDefault(name, NO_SUBSCRIBERS).all();
    }
}
