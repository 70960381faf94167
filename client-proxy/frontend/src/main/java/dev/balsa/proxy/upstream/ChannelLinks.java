package dev.balsa.proxy.upstream;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.ReplyChannel;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.proxy.pubsub.ChannelKind;
import dev.balsa.proxy.pubsub.ChannelName;
import dev.balsa.proxy.pubsub.MessageSource;
import dev.balsa.proxy.pubsub.PeerProtocol.Event;
import dev.balsa.proxy.pubsub.PeerProtocol.Verb;
import dev.balsa.proxy.pubsub.Publication;
import dev.balsa.proxy.pubsub.Queries;
import dev.balsa.proxy.pubsub.Relay;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.proxy.task.PeriodicTask;
import dev.balsa.proxy.tracking.Invalidations;
import dev.balsa.proxy.tracking.KeyChangeSource;
import io.netty.channel.EventLoop;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The links from this process to every other node. They tell each node the subscriptions of the local clients, and
 * receive the messages for them. A proxy also publishes and asks through one of them.
 *
 * <p>Owned by one event loop; the methods of {@link MessageSource} may be called from any thread.
 */
public final class ChannelLinks implements MessageSource, KeyChangeSource, AutoCloseable {
    /** The interval of heartbeats, and the longest delay between two attempts to link. */
    static final int TICK_MILLIS = 250;
    /** The maximum time that a client waits for the nodes to confirm its subscription. */
    private static final int ESTABLISH_MAX_MILLIS = 1_000;

    private final Frontend frontend;
    private final Invalidations invalidations;
    private final UpstreamSettings settings;
    private final EventLoop loop;
    private final Supplier<List<String>> nodes;
    private final long process = new SecureRandom().nextLong(1, 1_000_000_000_000_000_000L);
    private final Map<ChannelKind, Map<ChannelName, Integer>> counts = new EnumMap<>(ChannelKind.class);
    private final Map<String, ChannelLink> links = new LinkedHashMap<>();
    private final Relay relay;
    private final Map<Long, CompletableFuture<List<byte[]>>> asked = new ConcurrentHashMap<>();
    private final PeriodicTask looking;
    /** The link through which a proxy publishes and asks. */
    private @Nullable ChannelLink relayLink;

    private volatile boolean allLegacy;
    private long lastAsked;
    private List<byte[]> trackedPrefixes = List.of();
    private long trackedChanges;
    /** The addresses of the nodes that have confirmed the current subscription to changes. */
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    /** True once a subscription has been confirmed to its client. */
    private boolean established;

    private boolean closed;

    /** @param nodes supplies the cluster addresses of the other nodes; polled periodically */
    public ChannelLinks(Frontend frontend, UpstreamSettings settings, EventLoop loop, Supplier<List<String>> nodes) {
        this.frontend = frontend;
        this.invalidations = frontend.invalidations();
        this.settings = settings;
        this.loop = loop;
        this.nodes = nodes;
        this.relay = new Relay(process, frontend.settings()::routeTimeoutMillis);
        frontend.channels().source(this);
        invalidations.source(this);
        loop.execute(BackgroundFailures.guarded("Pub/Sub links", this::tick));
        looking = PeriodicTask.start(loop, TICK_MILLIS, "Pub/Sub links", this::tick);
    }

    // -- subscriptions ------------------------------------------------------------------------------------------

    @Override
    public void counted(ChannelKind kind, ChannelName name, int clients) {
        onLoop(() -> {
            counts(kind).compute(name, (_, _) -> clients == 0 ? null : clients);
            links.values().forEach(link -> link.counted(kind, name, clients));
        });
    }

    private void onLoop(Runnable work) {
        if (!loop.isShuttingDown()) {
            loop.execute(work);
        }
    }

    @Override
    public boolean hasNodes() {
        return !nodes.get().isEmpty();
    }

    @Override
    public void whenEstablished(Runnable then) {
        onLoop(() -> {
            follow();
            Set<ChannelLink> left = new HashSet<>(links.values());
            Future<?> timeout = loop.schedule(
                    () -> List.copyOf(left).forEach(ChannelLink::overdue), ESTABLISH_MAX_MILLIS, TimeUnit.MILLISECONDS);
            Runnable done = () -> {
                timeout.cancel(false);
                established = true;
                onTrackingStarted();
                then.run();
            };
            if (left.isEmpty()) {
                done.run();
            }
            for (ChannelLink link : List.copyOf(left)) {
                link.whenCaughtUp(() -> {
                    if (left.remove(link) && left.isEmpty()) {
                        done.run();
                    }
                });
            }
        });
    }

    /** The number of local subscribers of each name. */
    Map<ChannelName, Integer> counts(ChannelKind kind) {
        return counts.computeIfAbsent(kind, _ -> new LinkedHashMap<>());
    }

    boolean hasSubscribers() {
        return counts.values().stream().anyMatch(names -> !names.isEmpty());
    }

    // -- messages and queries through a node --------------------------------------------------------------------

    @Override
    public void relay(Publication message, ReplyChannel client) {
        if (!loop.inEventLoop()) {
            onLoop(() -> relay(message, client));
        } else if (relay.publish(message, client)) {
            onLoop(() -> {
                if (relayLink != null) {
                    relay.send(relayLink.output());
                }
            });
        }
    }

    @Override
    public CompletableFuture<List<byte[]>> ask(Args query, boolean awaited) {
        CompletableFuture<List<byte[]>> answers = new CompletableFuture<>();
        onLoop(() -> {
            ChannelLink link = relayLink;
            if (link == null || !awaited) {
                answers.complete(link == null && !allLegacy ? List.of(Queries.NO_ANSWER) : List.of());
            }
            if (link != null) {
                long id = awaited ? ++lastAsked : 0;
                RespWriter out = Verb.ASK.begin(link.output(), 1L + query.count());
                out.bulk(id);
                RequestBytes.appendArguments(query, out);
                asked.put(id, answers);
                var _ = answers.completeOnTimeout(
                                List.of(Queries.NO_ANSWER), 2L * Queries.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .whenComplete((_, _) -> asked.remove(id));
            }
        });
        return answers;
    }

    /** Handles the events that concern no stream. */
    void receive(ChannelLink link, Event event, Args args) {
        long id = args.number(1);
        if (event == Event.RELAYED) {
            for (int at = 2; at < args.count(); at++) {
                relay.relayed(id + at - 2, args.number(at));
            }
        } else if (event == Event.ANSWERS) {
            asked.getOrDefault(id, new CompletableFuture<>())
                    .complete(RequestBytes.words(RequestBytes.slice(args, 2, args.count())));
        } else {
            var _ = broker().queries()
                    .answer(RequestBytes.tail(args, 2))
                    .thenAcceptAsync(
                            answer -> {
                                if (id != 0 && link.isOpen()) {
                                    RespWriter out = Verb.ANSWER.begin(link.output(), 2);
                                    out.bulk(id);
                                    out.bulk(answer);
                                }
                            },
                            this::onLoop);
        }
    }

    /** Called when a link has been opened or lost. */
    void changed(ChannelLink link) {
        if (link.equals(relayLink)) {
            relayLink = null;
            relay.disconnected();
            asked.values().forEach(answers -> answers.complete(List.of(Queries.NO_ANSWER)));
        }
        if (relayLink == null && frontend.publishesElsewhere()) {
            relayLink = nodes.get().stream()
                    .map(links::get)
                    .filter(each -> each != null && each.isOpen())
                    .findFirst()
                    .orElse(null);
            if (relayLink != null) {
                relay.connected(relayLink.output());
            }
        }
        allLegacy = relayLink == null && links.values().stream().anyMatch(ChannelLink::isLegacy);
        Map<String, Broker.Run> running = new HashMap<>();
        links.forEach((address, each) -> {
            if (each.stream().isRunning() && !each.isLegacy() || each.isOpen()) {
                running.put(address, each.stream().run());
            }
        });
        if (frontend.sentinel().running(running)) {
            links.forEach(this::probe);
        }
    }

    private void probe(String address, ChannelLink link) {
        if (link.isOpen()) {
            link.whenCaughtUp(() -> {
                if (link.isOpen()) {
                    frontend.sentinel().responded(address);
                }
            });
        }
    }

    @Override
    public boolean relays() {
        return !allLegacy;
    }

    // -- changed keys -------------------------------------------------------------------------------------------

    @Override
    public void wanted(List<byte[]> prefixes) {
        onLoop(() -> {
            if (isTracked(prefixes)) {
                return;
            }
            boolean begins = trackedPrefixes.isEmpty();
            // Values read from a node must not be cached until it has confirmed the new prefixes.
            confirmed.clear();
            trackedPrefixes = prefixes;
            trackedChanges++;
            follow();
            if (begins) {
                // No client has cached anything yet.
                links.values().forEach(link -> link.missed(false));
            }
            links.values().forEach(ChannelLink::track);
        });
    }

    private boolean isTracked(List<byte[]> prefixes) {
        boolean same = prefixes.size() == trackedPrefixes.size();
        for (int i = 0; same && i < prefixes.size(); i++) {
            same = Arrays.equals(prefixes.get(i), trackedPrefixes.get(i));
        }
        return same;
    }

    /** Clients start caching at this point, and a node whose changes are not received may become a leader. */
    private void onTrackingStarted() {
        links.forEach((address, link) -> link.missed(link.missed() || !confirmed.contains(address)));
    }

    @Override
    public boolean onSubscribed(String address) {
        return confirmed.contains(address);
    }

    /** Called when the node's changes start to arrive. */
    void onSubscribed(ChannelLink link, String address) {
        confirmed.add(address);
        if (link.missed()) {
            link.missed(false);
            invalidations.mayHaveMissed();
        }
    }

    /**
     * Called when the link to a node is lost.
     *
     * @param tracked true if the node's changes were being received
     */
    void lost(ChannelLink link, String address, boolean tracked) {
        confirmed.remove(address);
        if (!trackedPrefixes.isEmpty()) {
            link.missed(true);
            if (tracked) {
                invalidations.mayHaveMissed();
            }
        }
    }

    List<byte[]> trackedPrefixes() {
        return trackedPrefixes;
    }

    /** The number of times that {@link #trackedPrefixes} has changed. */
    long trackedChanges() {
        return trackedChanges;
    }

    Invalidations invalidations() {
        return invalidations;
    }

    Broker broker() {
        return frontend.broker();
    }

    /** The random ID of this process. */
    long process() {
        return process;
    }

    // -- the links ----------------------------------------------------------------------------------------------

    private void tick() {
        follow();
        long now = System.nanoTime();
        List.copyOf(links.values()).forEach(link -> link.tick(now));
        relay.tick(now);
        ClusterMap map = frontend.view().map();
        broker().inbox().retainGroups(group -> map.group(group) != null);
    }

    /** Keeps a link to each node. A removed node keeps its link until it exits, because its clients can publish. */
    private void follow() {
        if (closed) {
            return;
        }
        List<String> now = nodes.get();
        for (String address : List.copyOf(links.keySet())) {
            ChannelLink removed = now.contains(address) ? null : links.get(address);
            if (removed != null && !removed.stream().isRunning()) {
                links.remove(address);
                removed.close();
                changed(removed);
            } else if (removed != null && removed.equals(relayLink)) {
                changed(removed);
            }
        }
        for (String address : now) {
            if (!links.containsKey(address)) {
                ChannelLink link = new ChannelLink(this, address, settings, loop);
                link.missed(!trackedPrefixes.isEmpty());
                if (established && hasSubscribers()) {
                    link.stream().fromStart();
                }
                links.put(address, link);
                link.tick(System.nanoTime());
            }
        }
    }

    @Override
    public void close() {
        looking.close();
        onLoop(() -> {
            closed = true;
            List.copyOf(links.values()).forEach(ChannelLink::close);
            links.clear();
            relayLink = null;
        });
    }
}
