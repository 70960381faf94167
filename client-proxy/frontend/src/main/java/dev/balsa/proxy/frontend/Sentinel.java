package dev.balsa.proxy.frontend;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.backend.ClusterView;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.proxy.pubsub.Publication;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The view that Sentinel clients get of the cluster. Every node accepts writes, so the advertised master need not be a
 * leader. It is the running node that started first: all processes agree on it without coordination, and it changes
 * only when that node fails or leaves. The other nodes are the sentinels. A failover needs a majority of them, so
 * that an isolated node does not attract clients. Thread-safe.
 */
public final class Sentinel {
    public static final String SWITCH_MASTER = "+switch-master";
    /** node-redis looks up the master again on this event only. */
    public static final String DOWN = "+sdown";

    private final ClusterView view;
    private final Broker broker;
    private final FrontendSettings settings;
    private final List<BiConsumer<Member, Member>> listeners = new CopyOnWriteArrayList<>();
    private volatile Map<String, Broker.Run> others = Map.of();
    private @Nullable Member announced;
    /** The successor of a failed master, until a majority has responded. */
    private @Nullable Member candidate;

    private final Set<String> witnesses = new HashSet<>();

    /** A running node. */
    public record Member(ClusterMap.Node node, Broker.Run run) {
        /** Returns the port for non-cluster clients. */
        public int port(boolean tls) {
            return tls && run.tlsPort() != 0 ? run.tlsPort() : node.port();
        }
    }

    Sentinel(ClusterView view, Broker broker, FrontendSettings settings) {
        this.view = view;
        this.broker = broker;
        this.settings = settings;
    }

    /** Returns the running nodes, the oldest first. */
    public List<Member> members() {
        List<Member> members = new ArrayList<>();
        for (ClusterMap.Node node : view.map().nodes()) {
            Broker.Run run = view.isHere(node.clusterAddress()) ? broker.run() : others.get(node.clusterAddress());
            if (run != null && node.port() != 0) {
                members.add(new Member(node, run));
            }
        }
        members.sort(
                Comparator.comparingLong((Member member) -> member.run.id()).thenComparing(m -> m.node.id()));
        return members;
    }

    /** Returns the advertised master, or null if this process has never reached a majority. */
    public synchronized @Nullable Member master() {
        return announced != null || !hasQuorum()
                ? announced
                : members().stream().findFirst().orElse(null);
    }

    public boolean hasQuorum() {
        return isMajorityWith(others.keySet());
    }

    private boolean isMajorityWith(Set<String> addresses) {
        List<ClusterMap.Node> nodes = view.map().nodes();
        return nodes.stream()
                        .map(ClusterMap.Node::clusterAddress)
                        .filter(address -> view.isHere(address) || addresses.contains(address))
                        .count()
                > nodes.size() / 2;
    }

    /**
     * Sets the other nodes that are running, by their cluster addresses. Returns true if a failover waits for them to
     * {@linkplain #responded respond}: in a partition, their links time out one after the other.
     */
    public synchronized boolean running(Map<String, Broker.Run> nodes) {
        others = Map.copyOf(nodes);
        Member oldest = members().stream().findFirst().orElse(null);
        if (!Objects.equals(oldest, candidate)) {
            witnesses.clear();
        }
        candidate = hasQuorum() ? oldest : null;
        if (candidate != null
                && (announced == null
                        || candidate.run.id() < announced.run.id()
                        || candidate.node.equals(announced.node)
                        || isMajorityWith(witnesses))) {
            announce(candidate);
        }
        return candidate != null;
    }

    /** Called when a node has replied to a request that was sent after {@link #running} had returned true. */
    public synchronized void responded(String address) {
        witnesses.add(address);
        if (candidate != null && isMajorityWith(witnesses)) {
            announce(candidate);
        }
    }

    private void announce(Member master) {
        Member before = announced;
        announced = master;
        candidate = null;
        if (before != null && !before.node.equals(master.node)) {
            listeners.forEach(listener -> listener.accept(before, master));
        }
    }

    /** Adds a listener that receives the old and the new master, on any thread. */
    public void listen(BiConsumer<Member, Member> listener) {
        listeners.add(listener);
    }

    public void forget(BiConsumer<Member, Member> listener) {
        listeners.remove(listener);
    }

    /** Returns the messages that announce a change of the master. */
    public List<Publication> events(Member from, Member to, boolean tls) {
        String old = from.node.host() + " " + from.port(tls);
        return settings.sentinelNames().stream()
                .flatMap(name -> Stream.of(
                        event(DOWN, "master " + name + " " + old),
                        event(SWITCH_MASTER, name + " " + old + " " + to.node.host() + " " + to.port(tls))))
                .toList();
    }

    private static Publication event(String channel, String text) {
        return new Publication(false, channel.getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.UTF_8));
    }
}
