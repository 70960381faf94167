package dev.balsa.proxy.upstream;

import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespReplyDecoder;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.buffer.ByteQueue;
import dev.balsa.proxy.pubsub.ChannelKind;
import dev.balsa.proxy.pubsub.ChannelName;
import dev.balsa.proxy.pubsub.NodeStream;
import dev.balsa.proxy.pubsub.PeerProtocol;
import dev.balsa.proxy.pubsub.PeerProtocol.Event;
import dev.balsa.proxy.pubsub.PeerProtocol.Verb;
import dev.balsa.proxy.pubsub.Publication;
import dev.balsa.proxy.transport.LinkSecret;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The RESP3 connection from this process to one node, which carries the {@link PeerProtocol} and the invalidations for
 * client-side caching. After a failure it reconnects and resumes. A node of an older release is sent SUBSCRIBE instead,
 * and every loss of its link counts as a gap. Owned by its event loop.
 */
final class ChannelLink {
    private static final Logger log = LoggerFactory.getLogger(ChannelLink.class);
    private static final int BACKOFF_FIRST_MILLIS = 20;
    /** The maximum number of names in one command. */
    private static final int NAMES_MAX = 1_000;

    private static final int BUFFER_BYTES = 1024;
    private static final int BUFFER_MAX_BYTES = 256 << 10;
    private static final long SILENCE_MAX_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** The interval of heartbeats while the process has no subscribers. Otherwise every tick sends one. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

    private static final Event[] EVENTS = Event.values();

    private final ChannelLinks owner;
    private final String address;
    private final UpstreamSettings settings;
    private final EventLoop loop;
    private final NodeStream stream;
    private final HandshakeTimeout handshakeTimeout;
    /** The callbacks of {@link #whenCaughtUp} that wait for the next connection. */
    private final List<Runnable> deferred = new ArrayList<>();

    private @Nullable Attempt attempt;
    private int backoffMillis;
    private long notBeforeNanos;
    private boolean closed;
    /** True if the last attempt to link has failed, or the node has announced its end. */
    private boolean down;
    /** True if the node ran an older release when it last answered. */
    private boolean legacy;
    /** True if missed changes may have made cached values stale. */
    private boolean missed;

    ChannelLink(ChannelLinks owner, String address, UpstreamSettings settings, EventLoop loop) {
        this.owner = owner;
        this.address = address;
        this.settings = settings;
        this.handshakeTimeout = new HandshakeTimeout(settings.connectTimeoutMillis());
        this.loop = loop;
        this.stream = new NodeStream(address, owner.broker().inbox(), System::nanoTime);
        this.notBeforeNanos = System.nanoTime();
    }

    NodeStream stream() {
        return stream;
    }

    boolean isLegacy() {
        return legacy;
    }

    /** Returns whether the node has accepted the current connection as a peer's. */
    boolean isOpen() {
        return attempt != null && attempt.opened && !attempt.subscribes;
    }

    /** Returns the output of an open link. Whatever is written is sent at the end of the loop's iteration. */
    RespWriter output() {
        return Objects.requireNonNull(attempt).output();
    }

    /** Reconnects when the backoff has elapsed, and checks that the node is alive. */
    void tick(long nowNanos) {
        Attempt current = attempt;
        if (current != null) {
            current.tick(nowNanos);
        } else if (!closed && nowNanos - notBeforeNanos >= 0) {
            connect(false);
        }
    }

    private void connect(boolean subscribes) {
        Attempt next = new Attempt(subscribes);
        attempt = next;
        try {
            ChannelFuture connecting = Loops.connect(loop, settings, next, address);
            next.channel = connecting.channel();
            connecting.addListener(result -> {
                if (!result.isSuccess()) {
                    next.refused = isRefusal(result.cause());
                    next.lost("cannot connect: " + result.cause().getMessage());
                }
            });
        } catch (RuntimeException e) {
            next.lost("cannot connect: " + e.getMessage());
        }
    }

    /** Returns whether a host has answered that nothing listens on the port. Timeouts have the same exception type. */
    private static boolean isRefusal(Throwable cause) {
        return cause instanceof ConnectException
                && String.valueOf(cause.getMessage()).contains("refused");
    }

    /** Does nothing while disconnected: connecting sends all counts. */
    void counted(ChannelKind kind, ChannelName name, int clients) {
        Attempt current = attempt;
        if (current != null && current.greeted) {
            current.count(kind, List.of(Map.entry(name, clients)));
        }
    }

    /** Called when the tracked prefixes have changed. */
    void track() {
        Attempt current = attempt;
        if (current != null && current.greeted) {
            current.ask(current.track());
        }
    }

    /** True if missed changes may have made cached values stale. */
    boolean missed() {
        return missed;
    }

    void missed(boolean value) {
        missed = value;
    }

    /** Runs {@code then} when the node has executed all commands sent so far, or has turned out to be unreachable. */
    void whenCaughtUp(Runnable then) {
        Attempt current = attempt;
        if (current != null && current.greeted) {
            current.ask(then);
        } else if (down) {
            stream.uninformed();
            then.run();
        } else {
            deferred.add(then);
        }
    }

    /** Gives up on a node that has not caught up in time. It may not send any more under its outdated counts. */
    void overdue() {
        down = true;
        Attempt current = attempt;
        if (current != null) {
            current.lost("timeout: the node has not confirmed a subscription");
        }
        stream.uninformed();
        runDeferred();
    }

    private void runDeferred() {
        List<Runnable> all = List.copyOf(deferred);
        deferred.clear();
        all.forEach(Runnable::run);
    }

    void close() {
        closed = true;
        Attempt current = attempt;
        if (current != null) {
            if (isOpen()) {
                Verb.CLOSE.begin(current.out, 0);
                current.send();
            }
            current.lost("closing");
        }
        stream.close();
        runDeferred();
    }

    /** A PING, with a lower bound on its send time and the callback for its PONG. */
    private record Asked(long nanos, Runnable then) {}

    /** One connection, from the connect attempt until it closes. */
    private final class Attempt extends ChannelInboundHandlerAdapter {
        private final ByteQueue replies = new ByteQueue();
        private final RespReplyDecoder decoder = new RespReplyDecoder();
        /** The PINGs that await their PONG, in order. */
        private final ArrayDeque<Asked> waiting = new ArrayDeque<>();

        private final long sinceNanos = System.nanoTime();
        /** A lower bound on the send time of everything that the node sends from now on. */
        private long confirmedNanos = sinceNanos;

        private boolean changesSinceConfirmed;
        /** True once the node has confirmed the subscription to changes. */
        private boolean tracks;

        private final Args args = new Args();
        private final Runnable send = this::send;
        /** True if the connection uses the commands of an older release. */
        private final boolean subscribes;

        private RespWriter out = new RespWriter(BUFFER_BYTES);
        private @Nullable Channel channel;
        private boolean greeted;
        private boolean opened;
        private boolean refused;
        private long activeNanos = sinceNanos;
        private long uploadedBytes;
        private long received;

        Attempt(boolean subscribes) {
            this.subscribes = subscribes;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            words("HELLO", "3", "AUTH", LinkSecret.USER, settings.proof());
            if (settings.generation() != null) {
                words(InternalCommand.CONTAINER, InternalCommand.GENERATION.word());
            }
            words("CLIENT", "SETINFO", "LIB-NAME", InternalCommand.PROXY_LIBRARY);
            for (ChannelKind kind : ChannelKind.values()) {
                List<Map.Entry<ChannelName, Integer>> counts =
                        List.copyOf(owner.counts(kind).entrySet());
                for (int from = 0; from < counts.size(); from += NAMES_MAX) {
                    count(kind, counts.subList(from, Math.min(counts.size(), from + NAMES_MAX)));
                }
            }
            if (!subscribes) {
                stream.writeOpen(output(), owner.process());
            }
            greeted = true;
            handshakeTimeout.onEstablished();
            // This callback must run before those that wait for the subscription.
            ask(owner.trackedPrefixes().isEmpty() ? () -> {} : track());
            deferred.forEach(this::ask);
            deferred.clear();
        }

        /** Writes the subscription to changes. Returns the callback to run when the node has confirmed it. */
        private Runnable track() {
            List<byte[]> prefixes = owner.trackedPrefixes();
            long asked = owner.trackedChanges();
            output().array(2L + prefixes.size());
            InternalCommand.TRACK.words(prefixes).forEach(out::bulk);
            return () -> {
                // If the prefixes have changed meanwhile, the next PONG confirms them.
                if (attempt == this && owner.trackedChanges() == asked) {
                    tracks = !prefixes.isEmpty();
                    if (tracks) {
                        owner.onSubscribed(ChannelLink.this, address);
                    }
                }
            };
        }

        private void count(ChannelKind kind, List<Map.Entry<ChannelName, Integer>> counts) {
            if (!subscribes) {
                Verb.COUNT.begin(output(), 3L * counts.size());
            }
            for (Map.Entry<ChannelName, Integer> count : counts) {
                if (subscribes) {
                    output().array(2);
                    out.bulk(count.getValue() > 0 ? kind.subscribe() : kind.unsubscribe());
                    out.bulk(count.getKey().bytes());
                } else {
                    out.bulk(kind.name());
                    out.bulk(count.getKey().bytes());
                    out.bulk(count.getValue());
                }
            }
        }

        private void words(String... all) {
            output().array(all.length);
            for (String word : all) {
                out.bulk(word);
            }
        }

        RespWriter output() {
            if (out.length() == 0 && !loop.isShuttingDown()) {
                loop.execute(send);
            }
            return out;
        }

        private void send() {
            Channel open = channel;
            if (open != null && attempt == this && out.length() > 0) {
                ByteBuf bytes = open.alloc().ioBuffer(out.length()).writeBytes(out.array(), 0, out.length());
                out = out.length() > BUFFER_MAX_BYTES ? new RespWriter(BUFFER_BYTES) : out;
                out.reset();
                var _ = open.writeAndFlush(bytes, open.voidPromise());
            }
        }

        /** Runs {@code then} when the node has executed all commands sent so far. */
        void ask(Runnable then) {
            waiting.addLast(new Asked(System.nanoTime(), then));
            if (!subscribes) {
                stream.writeSync(output());
            }
            words("PING");
        }

        /** Returns whether the node has read more of a long message since the last call. */
        private boolean pollUploadProgress() {
            ChannelOutboundBuffer unsent =
                    channel == null ? null : channel.unsafe().outboundBuffer();
            long before = uploadedBytes;
            uploadedBytes = unsent == null ? 0 : unsent.currentProgress();
            return before > 0 && uploadedBytes != before;
        }

        void tick(long nowNanos) {
            // The node cannot answer a PING that waits behind a long message, but its reading shows that it is alive.
            activeNanos = pollUploadProgress() ? nowNanos : activeNanos;
            if (!greeted && nowNanos - sinceNanos > TimeUnit.MILLISECONDS.toNanos(handshakeTimeout.millis())) {
                lost(handshakeTimeout.expire());
            } else if (nowNanos - activeNanos > SILENCE_MAX_NANOS
                    && !waiting.isEmpty()
                    && nowNanos - waiting.getFirst().nanos > SILENCE_MAX_NANOS - IDLE_NANOS) {
                lost("timeout: no data received for " + TimeUnit.NANOSECONDS.toSeconds(nowNanos - activeNanos) + " s");
            } else if (greeted
                    && waiting.isEmpty()
                    && (owner.hasSubscribers() || changesSinceConfirmed || nowNanos - confirmedNanos > IDLE_NANOS)) {
                ask(() -> {});
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            try {
                activeNanos = System.nanoTime();
                replies.append(bytes);
                deliver();
                if (opened && !subscribes) {
                    stream.writeAck(out);
                    send();
                }
            } finally {
                bytes.release();
            }
        }

        private void deliver() {
            while (!replies.isEmpty() && attempt == this) {
                int from = replies.from();
                if (takeEvent(replies.array(), from)) {
                    continue;
                }
                int length = decoder.decode(replies.array(), from, replies.to());
                if (length == 0) {
                    return;
                }
                if (length < 0) {
                    lost("malformed reply: " + decoder.error());
                    return;
                }
                RespReply reply = RespReply.parse(replies.array(), from, from + length);
                replies.consumed(length);
                take(reply);
            }
        }

        /** Handles a complete event, which differs from a request only in its first byte. */
        private boolean takeEvent(byte[] array, int from) {
            if (array[from] != '>' || subscribes) {
                return false;
            }
            array[from] = '*';
            int length = RespArrays.decode(array, from, replies.to(), args);
            array[from] = '>';
            Event event = length == 0 ? null : PeerProtocol.find(EVENTS, args, 0);
            if (event == null) {
                return false;
            }
            decoder.reset();
            replies.consumed(length);
            switch (event) {
                case RELAYED, QUERY, ANSWERS -> owner.receive(ChannelLink.this, event, args);
                case PUBLISHED, APPLIED, SYNCED, OPENED, LEADS, STOPPED -> stream.receive(event, args);
            }
            if (event == Event.OPENED || event == Event.STOPPED) {
                opened = event == Event.OPENED;
                down = !opened;
                legacy = false;
                owner.changed(ChannelLink.this);
            }
            return true;
        }

        private void take(RespReply reply) {
            Generation generation = settings.generation();
            if (!(reply instanceof RespReply.Push) && ++received == Greeting.GENERATION_AT && generation != null) {
                String refusal = generation.check(address, reply);
                if (refusal != null) {
                    lost(refusal);
                }
                return;
            }
            switch (reply) {
                case RespReply.Push(List<RespReply> items) -> message(items);
                case RespReply.Error(String line)
                when !subscribes && ErrorCode.UNSUPPORTED.matches(line) -> {
                    legacy = true;
                    end(line);
                    connect(true);
                    owner.changed(ChannelLink.this);
                }
                case RespReply.Error(String line) -> {
                    log.atLevel(down ? Level.DEBUG : Level.WARN).log("{} rejected the Pub/Sub link: {}", address, line);
                    lost(line);
                }
                case RespReply.Simple(String text)
                when text.equals("PONG") -> {
                    backoffMillis = 0;
                    if (subscribes && !opened) {
                        opened = true;
                        down = false;
                        owner.changed(ChannelLink.this);
                    }
                    Asked asked = waiting.pollFirst();
                    if (asked != null) {
                        stream.renew(asked.nanos);
                        confirmedNanos = asked.nanos;
                        changesSinceConfirmed = false;
                        asked.then.run();
                    }
                }
                default -> {
                    // The replies to HELLO and SETINFO.
                }
            }
        }

        private void message(List<RespReply> items) {
            String word = new String(bytes(items, 0), StandardCharsets.ISO_8859_1);
            if (word.equals("invalidate") && items.size() == 3) {
                invalidate(items.get(1), items.get(2));
                return;
            }
            for (ChannelKind kind : ChannelKind.values()) {
                if (word.equals(kind.message())) {
                    int last = items.size() - 1;
                    // The message may be an event, which a later leader must not repeat.
                    owner.broker().inbox().retainGroups(_ -> false);
                    owner.broker()
                            .channels()
                            .deliver(
                                    kind,
                                    new ChannelName(bytes(items, 1)),
                                    new Publication(
                                            kind == ChannelKind.SHARD, bytes(items, last - 1), bytes(items, last)),
                                    false);
                }
            }
        }

        private void invalidate(RespReply keys, RespReply origin) {
            if (keys instanceof RespReply.Array(List<RespReply> names)) {
                List<byte[]> changed = new ArrayList<>(names.size());
                for (int i = 0; i < names.size(); i++) {
                    changed.add(bytes(names, i));
                }
                changesSinceConfirmed = true;
                owner.invalidations()
                        .received(changed, origin instanceof RespReply.Int(long value) ? value : 0, confirmedNanos);
            } else {
                owner.invalidations().mayHaveMissed();
            }
        }

        private static byte[] bytes(List<RespReply> items, int i) {
            return items.get(i) instanceof RespReply.Bulk(byte[] bytes) ? bytes : new byte[0];
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            lost("the node has closed the connection");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            lost(cause.toString());
        }

        private void lost(String reason) {
            if (attempt != this) {
                return;
            }
            end(reason);
            if (closed) {
                return;
            }
            if (subscribes && opened) {
                owner.broker().inbox().gap("the link to " + address + ", which runs an older release, is lost");
            } else if (refused) {
                stream.refused(sinceNanos);
            } else if (!opened) {
                stream.unreachable();
            }
            stream.disconnected();
            down |= !opened;
            if (down && !deferred.isEmpty()) {
                stream.uninformed();
                runDeferred();
            }
            owner.changed(ChannelLink.this);
            backoffMillis = Math.clamp(backoffMillis * 2L, BACKOFF_FIRST_MILLIS, ChannelLinks.TICK_MILLIS);
            notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoffMillis);
            if (!loop.isShuttingDown()) {
                var _ = loop.schedule(
                        () -> ChannelLink.this.tick(System.nanoTime()), backoffMillis, TimeUnit.MILLISECONDS);
            }
        }

        private void end(String reason) {
            attempt = null;
            owner.lost(ChannelLink.this, address, tracks);
            log.debug("Pub/Sub link to {} lost: {}", address, reason);
            Channel open = channel;
            if (open != null) {
                var _ = open.close();
            }
            waiting.forEach(asked -> deferred.add(asked.then));
            waiting.clear();
        }
    }
}
