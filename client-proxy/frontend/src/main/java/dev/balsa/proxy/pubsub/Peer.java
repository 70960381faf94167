package dev.balsa.proxy.pubsub;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.pubsub.PeerProtocol.Event;
import dev.balsa.proxy.pubsub.PeerProtocol.Verb;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's end of the link from another process; see {@link PeerProtocol}. Guarded by its {@link Broker}.
 *
 * <p>PUBLISH is answered only after the process has confirmed the message, or its lease has expired. A process that
 * sees the node exit within the lease has therefore missed nothing. In a burst, the node announces that it no longer
 * waits, and the process must assume a gap if the node then fails.
 */
public final class Peer {
    private static final Logger log = LoggerFactory.getLogger(Peer.class);
    /** The number of messages between two ticks of the broker that starts a burst: 1,000 per second. */
    private static final int BURST_MESSAGES = Broker.TICK_MILLIS;

    private static final int BUFFER_BYTES = 1024;
    private static final int BUFFER_MAX_BYTES = 256 << 10;

    /** The connection of the link. */
    public interface Link {
        EventLoop loop();

        /** Sends push messages immediately. Called on the loop. */
        void push(byte[] bytes, int offset, int length);

        /** Closes the connection after everything has been sent. Called on the loop. */
        void close();
    }

    /** A PUBLISH that waits for the confirmations of several peers. */
    static final class Unconfirmed {
        private final long position;
        private final IntConsumer reply;
        private int peers;
        int receivers;

        Unconfirmed(long position, IntConsumer reply) {
            this.position = position;
            this.reply = reply;
        }

        void reply() {
            reply.accept(receivers);
        }
    }

    final Interest interest;
    /** The index that the process has last reported for each group. */
    Map<Integer, Long> positions = Map.of();

    long process;
    /** The position of the last message that the node skipped before it knew the subscriptions of the process. */
    long skippedBefore;
    /** True from OPEN until the connection is closed. */
    boolean linked;

    private final Broker broker;
    private final Link link;
    private final ArrayDeque<Unconfirmed> unconfirmed = new ArrayDeque<>();
    private final Runnable flush = this::flush;
    private RespWriter out = buffer();
    private long renewedNanos;
    private long confirmed;
    private int recent;
    /** The position of the first message of the current burst, or 0. */
    private long burstFrom;

    Peer(Broker broker, Link link) {
        this.broker = broker;
        this.link = link;
        interest = new Interest(broker.heap().remoteSubscriptions);
    }

    private static RespWriter buffer() {
        return new RespWriter(BUFFER_BYTES).protocol(3);
    }

    // -- input, on the link's loop ----------------------------------------------------------------------------------

    /** Executes BALSA PEER. Returns false if the message is malformed. */
    public boolean execute(Args args) {
        Verb verb = PeerProtocol.find(Verb.values(), args, 2);
        boolean wellFormed = verb != null && broker.execute(this, verb, args);
        if (verb == Verb.SYNC || verb == Verb.OPEN) {
            // The events must precede the reply to the next command.
            flush();
        }
        return wellFormed;
    }

    /** Records the counts of a COUNT message. */
    void count(Args args) {
        boolean wasPartial = interest.isPartial();
        for (int at = 3; at + 2 < args.count(); at += 3) {
            ChannelKind kind = PeerProtocol.find(ChannelKind.values(), args, at);
            if (kind != null) {
                interest.set(kind, ChannelName.of(args, at + 1), (int) args.number(at + 2));
            }
        }
        if (interest.isPartial() && !wasPartial) {
            log.warn("the subscriptions of other nodes and proxies do not fit in the heap: all messages are delivered,"
                    + " but PUBLISH and PUBSUB count too few subscribers until clients unsubscribe or -Xmx is raised");
        }
    }

    /** Makes the process reconnect, and thereby report all counts, if those that were omitted may fit now. */
    void recountIfPossible() {
        if (linked && interest.isPartial() && interest.hasRoomAgain()) {
            close();
        }
    }

    /** Called when the connection is closed. */
    public void disconnected() {
        broker.disconnected(this);
    }

    // -- output -----------------------------------------------------------------------------------------------------

    /** Starts an event, and schedules its transmission. */
    RespWriter send(Event event, long more, long... numbers) {
        if (out.length() == 0 && !link.loop().isShuttingDown()) {
            link.loop().execute(flush);
        }
        return event.begin(out, more, numbers);
    }

    private void flush() {
        byte[] bytes;
        synchronized (broker) {
            bytes = out.copy();
            out = bytes.length > BUFFER_MAX_BYTES ? buffer() : out;
            out.reset();
        }
        if (bytes.length > 0) {
            link.push(bytes, 0, bytes.length);
        }
    }

    /** Closes the connection after the events that are queued. */
    void close() {
        linked = false;
        if (!link.loop().isShuttingDown()) {
            link.loop().execute(link::close);
        }
    }

    /** Sends an entry of the node's stream. */
    void published(MessageLog.Entry entry, boolean mayBurst) {
        if (linked) {
            if (++recent > BURST_MESSAGES && burstFrom == 0 && mayBurst) {
                burstFrom = entry.position();
            }
            RespWriter event = send(
                    Event.PUBLISHED,
                    (long) Publication.WORDS * entry.messages().size(),
                    entry.position(),
                    PeerProtocol.flag(isInBurst()),
                    entry.publisher(),
                    entry.sequence());
            for (int i = 0; i < entry.messages().size(); i++) {
                entry.messages().get(i).write(event);
            }
        }
    }

    /** Sends those messages of a group's entry that have subscribers in the process. */
    void applied(int group, long index, List<Publication> messages, boolean exact) {
        List<Publication> wanted = interest.isEmpty()
                ? List.of()
                : messages.stream().filter(interest::wants).toList();
        if (linked && (!wanted.isEmpty() || !exact)) {
            long words = (long) Publication.WORDS * wanted.size();
            RespWriter event = send(Event.APPLIED, words, group, index, PeerProtocol.flag(exact));
            wanted.forEach(message -> message.write(event));
            if (link.loop().inEventLoop()) {
                // The messages leave before the replies to their commands, which the publisher's next message follows.
                flush();
            }
        }
    }

    // -- confirmations ----------------------------------------------------------------------------------------------

    boolean isInBurst() {
        return burstFrom != 0;
    }

    /** Returns whether the reply to a PUBLISH must wait for this process. */
    boolean mustConfirm() {
        return burstFrom == 0 || confirmed < burstFrom;
    }

    void await(Unconfirmed message) {
        message.peers++;
        unconfirmed.addLast(message);
    }

    /** Takes over the unconfirmed messages of an earlier link of the same process. */
    void succeed(Peer earlier) {
        unconfirmed.addAll(earlier.unconfirmed);
        earlier.unconfirmed.clear();
    }

    /** Renews the lease, and adds the messages that may now be answered to {@code done}. */
    void confirm(long position, long nowNanos, List<Unconfirmed> done) {
        renewedNanos = nowNanos;
        confirmed = Math.max(confirmed, position);
        release(mustConfirm() ? confirmed : Long.MAX_VALUE, done);
    }

    void release(long position, List<Unconfirmed> done) {
        while (!unconfirmed.isEmpty() && unconfirmed.getFirst().position <= position) {
            Unconfirmed message = unconfirmed.removeFirst();
            if (--message.peers == 0) {
                done.add(message);
            }
        }
    }

    boolean hasLease(long nowNanos) {
        return silentNanos(nowNanos) < PeerProtocol.LEASE_NANOS;
    }

    long silentNanos(long nowNanos) {
        return nowNanos - renewedNanos;
    }

    /** Ends the burst if the rate has dropped or {@code mayBurst} is false. Returns whether it has ended one. */
    boolean endBurst(boolean mayBurst) {
        boolean ends = burstFrom != 0 && (recent <= BURST_MESSAGES || !mayBurst);
        burstFrom = ends ? 0 : burstFrom;
        recent = 0;
        return ends;
    }
}
