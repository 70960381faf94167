package dev.balsa.proxy.pubsub;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving side of a process's Pub/Sub. A group's messages may arrive from two leaders, and a proxy's messages
 * through two nodes, so the inbox discards duplicates by their numbers. If messages may be missing, it closes the
 * connections of all subscribers. A null source stands for the local {@link Broker}. Thread-safe.
 */
public final class Inbox {
    private static final Logger log = LoggerFactory.getLogger(Inbox.class);
    private static final int PUBLISHERS_MAX = 4096;

    private final Channels channels;
    private final Map<Integer, Position> groups = new HashMap<>();
    /** The last sequence number of each proxy, the most recently active one last. */
    private final LinkedHashMap<Long, Long> publishers = new LinkedHashMap<>();

    private final Set<NodeStream> nodes = new HashSet<>();
    /** True if a subscriber may be owed the messages of a group that has no position here. */
    private volatile boolean unpositioned;

    /** @param exact false if the source's expiry events cannot be continued by another replica */
    private record Position(
            long index, boolean exact, @Nullable NodeStream source) {}

    Inbox(Channels channels) {
        this.channels = channels;
    }

    /** Delivers an entry of a node's stream. Returns the number of local subscribers. */
    int published(@Nullable NodeStream source, long publisher, long sequence, List<Publication> messages) {
        if (publisher == 0) {
            return channels.deliver(messages.getFirst(), source == null);
        }
        synchronized (this) {
            if (messages.isEmpty()) {
                // The proxy has changed nodes. Its earlier messages must have arrived, or the next would overtake them.
                nodes.stream()
                        .filter(node -> !node.equals(source) && node.mayLag())
                        .findAny()
                        .ifPresent(node -> gap("a proxy has changed nodes while " + node + " was unconfirmed"));
                return 0;
            }
            if (sequence <= publishers.getOrDefault(publisher, 0L)) {
                return channels.receivers(messages.getFirst());
            }
            publishers.putLast(publisher, sequence);
            if (publishers.size() > PUBLISHERS_MAX) {
                publishers.pollFirstEntry();
            }
            return channels.deliver(messages.getFirst(), source == null);
        }
    }

    /** Called when a node is not linked. It may lead a group whose position this process has never learned. */
    void unlinked() {
        if (channels.hasClients()) {
            unpositioned = true;
        }
    }

    /** Called when a source starts to send a group's stream, which is complete after the index. */
    synchronized void leads(@Nullable NodeStream source, int group, long from) {
        Position at = groups.get(group);
        if (at == null) {
            if (unpositioned && from > 0) {
                gap("group " + group + " may have sent events before this process reached its leader");
            }
            groups.put(group, new Position(from, true, source));
        } else if (from > at.index || !at.exact && !Objects.equals(at.source, source)) {
            gap("the new leader of group " + group + " cannot resume its events after index " + at.index);
            groups.put(group, new Position(Math.max(from, at.index), true, source));
        }
    }

    /** Delivers the messages of a group's entry. Without messages, it only advances the position. */
    synchronized void applied(
            @Nullable NodeStream source, int group, long index, List<Publication> messages, boolean exact) {
        Position at = groups.get(group);
        if (at == null || index > at.index) {
            groups.put(group, new Position(index, exact, source));
            messages.forEach(message -> channels.deliver(message, source == null));
        } else if (index == at.index && Objects.equals(at.source, source)) {
            groups.put(group, new Position(index, exact, source));
        }
    }

    /** Returns the index up to which each group's messages have been delivered. */
    synchronized Map<Integer, Long> positions() {
        Map<Integer, Long> all = new HashMap<>();
        groups.forEach((group, at) -> all.put(group, at.index));
        return all;
    }

    /** Forgets the positions of all other groups. A later group with the same ID starts a new log. */
    public synchronized void retainGroups(IntPredicate exists) {
        groups.keySet().removeIf(group -> !exists.test(group));
    }

    synchronized void add(NodeStream node) {
        nodes.add(node);
    }

    synchronized void remove(NodeStream node) {
        nodes.remove(node);
    }

    /** Closes the connections of all subscribers, which tells them that they may have missed messages. */
    public void gap(String reason) {
        unpositioned = false;
        if (channels.hasClients()) {
            log.warn("closing the connections of all subscribers, because messages may be lost: {}", reason);
            channels.disconnectClients();
        }
    }
}
