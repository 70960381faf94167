package dev.balsa.proxy.pubsub;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.buffer.ClientHeap;
import dev.balsa.proxy.pubsub.PeerProtocol.Event;
import dev.balsa.proxy.pubsub.PeerProtocol.Verb;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/*
 *     PUBLISH on this node, or relayed for a proxy ──► the node's stream ──┐     ┌──► the local Inbox
 *                                                                          ├─────┤
 *     log entries of a group that this node leads ───► the group's stream ─┘     └──► a Peer for each other process
 *
 * Each stream numbers its messages and retains the recent ones. A process that reconnects, or whose group has a new
 * leader, resumes from its position, and its Inbox discards duplicates. If the messages after the position are no
 * longer retained, the process closes the connections of its subscribers.
 */
/** The sending side of a node's Pub/Sub. Thread-safe: one lock orders all streams and links. */
public final class Broker {
    /** The interval of {@link #tick}. */
    public static final int TICK_MILLIS = 100;

    /** The query that a process answers after {@link #groupMessagesDelivered}. */
    public static final String DELIVER_QUERY = "DELIVER";

    /** A protocol version and an unknown word, which every process answers at once. */
    private static final Args EMPTY_QUERY = Args.of("2", "NOTHING");
    /** The time after the start in which PUBLISH waits for the other processes to link. They retry twice as often. */
    private static final long START_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The time for which messages without known subscribers are retained for a process that may come back. */
    private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * One run of a node's process.
     *
     * @param id the start time in milliseconds since the epoch, which differs from that of all earlier runs
     * @param previous the ID of the run before it, or 0
     * @param tlsPort the node's {@code tls-port}, which the cluster map lacks, as it does {@code sentinel-port}
     */
    public record Run(long id, long previous, int tlsPort, int sentinelPort) {
        public static final Run NONE = new Run(0, 0, 0, 0);
    }

    private final ClientHeap heap = new ClientHeap();
    private final Channels channels;
    private final Inbox inbox;
    private final Queries queries = new Queries(this);
    private final @Nullable Run run;
    private final LongSupplier nanos;
    private final MessageLog log = new MessageLog();
    private final Map<Integer, GroupStream> groups = new TreeMap<>();
    /** The linked processes, and those that have lost their link within {@link #RETURN_NANOS}. */
    private final List<Peer> peers = new ArrayList<>();
    /** The replies that wait for the end of {@link #START_NANOS}. */
    private final List<Peer.Unconfirmed> early = new ArrayList<>();

    private long end;

    // The number of entries whose messages this node has sent, and that for which all processes have answered.
    private long groupEntries;
    private long deliveredGroupEntries;
    /** The position of the last message that was not retained, because it had no subscribers in other processes. */
    private long skipped;
    /** True while a process without a link may have subscriptions that this node does not know. */
    private boolean retainsAll = true;
    /** True if no other process needs any message. It is cleared at once, and set by the next tick. */
    private volatile boolean idle;
    /** True if {@link #trySkip} has skipped messages that {@link #skipped} does not cover yet. */
    private volatile boolean skips;

    private long startedNanos;
    private boolean starting;
    private boolean mayBurst = true;
    private boolean stopped;

    /** Creates a broker to which no other process can link. */
    public Broker() {
        this(null, System::nanoTime);
    }

    /** @param run null if the process has no cluster port */
    public Broker(@Nullable Run run, LongSupplier nanos) {
        this.channels = new Channels(heap.subscriptions);
        this.inbox = new Inbox(channels);
        this.run = run;
        this.nanos = nanos;
        this.idle = run == null;
        this.startedNanos = nanos.getAsLong();
    }

    public Channels channels() {
        return channels;
    }

    public Inbox inbox() {
        return inbox;
    }

    public Queries queries() {
        return queries;
    }

    public @Nullable Run run() {
        return run;
    }

    /** Returns the accounts of the process, which the frontend of this broker uses too. */
    public ClientHeap heap() {
        return heap;
    }

    // -- the node's stream ------------------------------------------------------------------------------------------

    /** Returns true if the cluster has no subscriptions, so that a message counts as published without being read. */
    public boolean trySkip() {
        if (!idle || !channels.isEmpty()) {
            return false;
        }
        if (!skips) {
            skips = true;
        }
        // A link that opens meanwhile either sees the flag or is seen here.
        return idle;
    }

    /** Gives the skipped messages a position. */
    private void numberSkipped() {
        if (skips) {
            skips = false;
            skipped = ++end;
        }
    }

    /** Publishes a message. {@code reply} receives the number of subscribers, on any thread and possibly at once. */
    public void publish(Publication message, IntConsumer reply) {
        if (run == null) {
            reply.accept(channels.deliver(message, true));
        } else {
            publish(0, 0, List.of(message), reply);
        }
    }

    private void publish(long publisher, long sequence, List<Publication> messages, IntConsumer reply) {
        int receivers = inbox.published(null, publisher, sequence, messages);
        synchronized (this) {
            if (stopped) {
                return; // The publisher's connection is being closed.
            }
            MessageLog.Entry entry = new MessageLog.Entry(++end, publisher, sequence, messages);
            boolean retained = retainsAll;
            Peer.Unconfirmed waiting = null;
            for (int i = 0; i < peers.size(); i++) {
                Peer peer = peers.get(i);
                int theirs = messages.isEmpty() ? 0 : peer.interest.receivers(messages.getFirst());
                boolean wanted = theirs > 0 || peer.interest.isPartial();
                if (wanted || messages.isEmpty()) {
                    peer.published(entry, mayBurst);
                    receivers += peer.linked ? theirs : 0;
                    retained = true;
                }
                if (wanted && peer.mustConfirm() && peer.hasLease(nanos.getAsLong())) {
                    waiting = waiting == null ? new Peer.Unconfirmed(end, reply) : waiting;
                    peer.await(waiting);
                }
            }
            if (retained) {
                log.append(entry);
            } else {
                skipped = end;
            }
            if (waiting == null && starting) {
                waiting = new Peer.Unconfirmed(end, reply);
                early.add(waiting);
            }
            if (waiting != null) {
                waiting.receivers = receivers;
                return;
            }
        }
        reply.accept(receivers);
    }

    // -- the streams of the groups ----------------------------------------------------------------------------------

    /** Creates the stream of a local replica. */
    public synchronized GroupStream group(int id) {
        GroupStream stream = new GroupStream(this, id);
        groups.put(id, stream);
        return stream;
    }

    synchronized void remove(GroupStream stream) {
        groups.remove(stream.group, stream);
        stream.leads = false;
    }

    synchronized void applied(GroupStream stream, long index, List<Publication> messages, boolean exact) {
        if (!exact) {
            stream.log.restartAt(index);
        } else if (run != null && !messages.isEmpty()) {
            stream.log.append(new MessageLog.Entry(index, 0, 0, messages));
        }
        if (stream.leads) {
            inbox.applied(null, stream.group, index, messages, exact);
            groupEntries += messages.isEmpty() ? 0 : 1;
            peers.forEach(peer -> peer.applied(stream.group, index, messages, exact));
        }
        stream.end = Math.max(stream.end, index);
        stream.exact = exact;
    }

    /**
     * Completes when the linked processes have received the messages that the groups led by this node have produced so
     * far, or have failed to answer a query in time.
     */
    public CompletableFuture<?> groupMessagesDelivered() {
        CompletableFuture<?>[] entries;
        synchronized (this) {
            entries = groups.values().stream()
                    .filter(stream -> stream.leads)
                    .map(GroupStream::entryEnded)
                    .toArray(CompletableFuture<?>[]::new);
        }
        return CompletableFuture.allOf(entries).thenCompose(_ -> confirmGroupEntries());
    }

    private synchronized CompletableFuture<?> confirmGroupEntries() {
        long sent = groupEntries;
        // The query follows the messages on each link.
        return sent == deliveredGroupEntries
                ? CompletableFuture.completedFuture(true)
                : queries.askPeers(EMPTY_QUERY, true).thenRun(() -> delivered(sent));
    }

    private synchronized void delivered(long entries) {
        deliveredGroupEntries = Math.max(deliveredGroupEntries, entries);
    }

    synchronized void leads(GroupStream stream, boolean leads) {
        if (stream.leads && !leads) {
            inbox.applied(null, stream.group, stream.end, List.of(), stream.exact);
        }
        stream.leads = leads;
        if (leads) {
            long from = resumePosition(stream, inbox.positions());
            inbox.leads(null, stream.group, from);
            stream.log
                    .after(from)
                    .forEach(entry -> inbox.applied(null, stream.group, entry.position(), entry.messages(), true));
            peers.stream().filter(peer -> peer.linked).forEach(peer -> resume(stream, peer));
        }
    }

    private static long resumePosition(GroupStream stream, Map<Integer, Long> positions) {
        return Math.max(stream.log.start(), positions.getOrDefault(stream.group, stream.end));
    }

    private void resume(GroupStream stream, Peer peer) {
        long from = resumePosition(stream, peer.positions);
        peer.send(Event.LEADS, 0, stream.group, from);
        stream.log.after(from).forEach(entry -> peer.applied(stream.group, entry.position(), entry.messages(), true));
    }

    // -- the links --------------------------------------------------------------------------------------------------

    /** Creates the node's end of a link. Returns null if this process accepts none. */
    public @Nullable Peer accept(Peer.Link link) {
        return run == null ? null : new Peer(this, link);
    }

    boolean execute(Peer peer, Verb verb, Args args) {
        int least = switch (verb) {
            case COUNT, CLOSE -> 3;
            case SYNC, ACK -> 4;
            case RELAY, ASK, ANSWER -> 5;
            case OPEN -> 6;
        };
        if (args.count() < least) {
            return false;
        }
        List<Peer.Unconfirmed> done = new ArrayList<>(0);
        switch (verb) {
            case COUNT -> count(peer, args);
            case OPEN -> open(peer, args, done);
            case SYNC, ACK -> confirm(peer, args, verb == Verb.SYNC, done);
            case RELAY -> relay(peer, args);
            case ASK -> queries.ask(peer, args);
            case ANSWER -> queries.answered(peer, args);
            case CLOSE -> forget(peer, done);
        }
        done.forEach(Peer.Unconfirmed::reply);
        return true;
    }

    private synchronized void count(Peer peer, Args args) {
        idle = false;
        peer.count(args);
    }

    private synchronized void open(Peer peer, Args args, List<Peer.Unconfirmed> done) {
        Run own = Objects.requireNonNull(run);
        if (stopped || peers.contains(peer)) {
            peer.close();
            return;
        }
        idle = false;
        numberSkipped();
        peer.process = args.number(3);
        peer.skippedBefore = skipped;
        for (Peer earlier : List.copyOf(peers)) {
            if (earlier.process == peer.process) {
                if (earlier.interest.covers(peer.interest)) {
                    peer.skippedBefore = earlier.skippedBefore;
                }
                peer.succeed(earlier);
                earlier.close();
                remove(earlier);
            }
        }
        peers.add(peer);
        peer.linked = true;
        peer.positions = PeerProtocol.positions(args, 6);
        long from = args.number(5) == PeerProtocol.NOW ? end : args.number(4) == own.id ? args.number(5) : 0;
        boolean complete = from >= log.start() && (from >= peer.skippedBefore || peer.interest.isEmpty());
        peer.send(Event.OPENED, 0, own.id, own.previous, own.tlsPort, own.sentinelPort, PeerProtocol.flag(complete));
        for (MessageLog.Entry entry : log.after(from)) {
            if (entry.messages().isEmpty()
                    || peer.interest.wants(entry.messages().getFirst())) {
                peer.published(entry, false);
            }
        }
        groups.values().stream().filter(stream -> stream.leads).forEach(stream -> resume(stream, peer));
        peer.confirm(from, nanos.getAsLong(), done);
        synced(peer);
    }

    private void remove(Peer peer) {
        peers.remove(peer);
        peer.interest.clear();
    }

    private synchronized void confirm(Peer peer, Args args, boolean reports, List<Peer.Unconfirmed> done) {
        peer.confirm(Math.min(end, args.number(3)), nanos.getAsLong(), done);
        // A closing link receives no messages, so its process must not advance its position.
        if (reports && peer.linked) {
            peer.positions = PeerProtocol.positions(args, 4);
            synced(peer);
        }
    }

    private void synced(Peer peer) {
        numberSkipped();
        List<GroupStream> led =
                groups.values().stream().filter(stream -> stream.leads).toList();
        RespWriter event = peer.send(Event.SYNCED, 3L * led.size(), end, PeerProtocol.flag(peer.isInBurst()));
        for (GroupStream stream : led) {
            event.bulk(stream.group);
            event.bulk(stream.end);
            event.bulk(PeerProtocol.flag(stream.exact));
        }
    }

    private void relay(Peer peer, Args args) {
        long publisher = args.number(3);
        long first = args.number(4);
        List<Publication> messages = PeerProtocol.publications(args, 5);
        if (messages.isEmpty()) {
            publish(publisher, 0, messages, _ -> {});
            return;
        }
        int[] receivers = new int[messages.size()];
        AtomicInteger left = new AtomicInteger(messages.size());
        for (int i = 0; i < receivers.length; i++) {
            int at = i;
            publish(publisher, first + i, List.of(messages.get(i)), count -> {
                receivers[at] = count;
                if (left.decrementAndGet() == 0) {
                    relayed(peer, first, receivers);
                }
            });
        }
    }

    private synchronized void relayed(Peer peer, long first, int[] receivers) {
        if (peer.linked) {
            RespWriter event = peer.send(Event.RELAYED, receivers.length, first);
            for (int count : receivers) {
                event.bulk(count);
            }
        }
    }

    private synchronized void forget(Peer peer, List<Peer.Unconfirmed> done) {
        peer.interest.clear();
        peer.release(Long.MAX_VALUE, done);
    }

    void disconnected(Peer peer) {
        synchronized (this) {
            peer.linked = false;
            peer.endBurst(false);
            if (!peers.contains(peer)) {
                peer.interest.clear();
            }
            retainsAll = true;
            idle = false;
        }
        queries.disconnected(peer);
    }

    /** Returns the processes that are linked and have a lease. */
    public synchronized List<Peer> peers() {
        long now = nanos.getAsLong();
        return peers.stream().filter(peer -> peer.linked && peer.hasLease(now)).toList();
    }

    // -- life cycle -------------------------------------------------------------------------------------------------

    /** Called before a node starts to accept links, if other processes may have subscribers already. */
    public synchronized void awaitLinks() {
        starting = true;
        startedNanos = nanos.getAsLong();
        retainsAll = true;
        idle = false;
    }

    /** Expires the leases, and ends the bursts. */
    public void tick() {
        List<Peer.Unconfirmed> done = new ArrayList<>();
        synchronized (this) {
            long now = nanos.getAsLong();
            for (Peer peer : peers) {
                if (peer.endBurst(mayBurst) && peer.linked) {
                    synced(peer);
                }
                if (!peer.hasLease(now)) {
                    peer.release(Long.MAX_VALUE, done);
                }
                peer.recountIfPossible();
            }
            peers.stream()
                    .filter(peer -> !peer.linked && peer.silentNanos(now) > RETURN_NANOS)
                    .toList()
                    .forEach(this::remove);
            retainsAll = now - startedNanos < RETURN_NANOS
                    || peers.stream().anyMatch(peer -> !peer.linked || !peer.hasLease(now));
            idle = !retainsAll && peers.stream().allMatch(peer -> peer.interest.isEmpty());
            if (starting && now - startedNanos > START_NANOS) {
                starting = false;
                done.addAll(early);
                early.clear();
            }
            for (GroupStream stream : groups.values()) {
                if (stream.leads) {
                    inbox.applied(null, stream.group, stream.end, List.of(), stream.exact);
                }
            }
        }
        done.forEach(Peer.Unconfirmed::reply);
    }

    /** Called when a graceful shutdown starts. All later messages are confirmed before they are answered. */
    public void leave() {
        synchronized (this) {
            mayBurst = false;
        }
        tick();
    }

    /** Tells the other processes that the streams have ended without a gap, and closes their links. */
    public synchronized void stop() {
        stopped = true;
        for (Peer peer : peers) {
            if (peer.linked) {
                peer.send(Event.STOPPED, 0);
                peer.close();
            }
        }
    }

    // -- the subscriptions of other processes -----------------------------------------------------------------------

    /** Returns the reply that PUBLISH would get. */
    public synchronized int receivers(Publication message) {
        return channels.receivers(message)
                + peers.stream()
                        .filter(peer -> peer.linked)
                        .mapToInt(peer -> peer.interest.receivers(message))
                        .sum();
    }

    /** Returns the number of subscribers of a name in each linked process. */
    public synchronized IntStream subscribers(ChannelKind kind, ChannelName name) {
        return IntStream.of(peers.stream()
                .filter(peer -> peer.linked)
                .mapToInt(peer -> peer.interest.of(kind).getOrDefault(name, 0))
                .toArray());
    }

    /** Returns the names that have subscribers in this process or a linked one. */
    public synchronized Set<ChannelName> names(ChannelKind kind) {
        Set<ChannelName> names = new LinkedHashSet<>(channels.subscribed(kind));
        peers.stream()
                .filter(peer -> peer.linked)
                .forEach(peer -> names.addAll(peer.interest.of(kind).keySet()));
        return names;
    }
}
