package dev.balsa.proxy.frontend;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.backend.ClusterView;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.proxy.pubsub.Publication;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The view that Sentinel clients get of the cluster. Every node accepts writes, so the advertised master need not be a
 * leader. It is the running node that started first: all processes agree on it without coordination, and it changes
 * only when that node fails or leaves. The other nodes are the sentinels. Thread-safe.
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

    /** Returns the running nodes, the advertised one first. */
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

    /** Sets the other nodes that are running, by their cluster addresses. */
    public synchronized void running(Map<String, Broker.Run> nodes) {
        others = Map.copyOf(nodes);
        List<Member> members = members();
        Member before = announced;
        announced = members.isEmpty() ? before : members.getFirst();
        if (before != null && !members.isEmpty() && !before.node.equals(members.getFirst().node)) {
            listeners.forEach(listener -> listener.accept(before, members.getFirst()));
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
