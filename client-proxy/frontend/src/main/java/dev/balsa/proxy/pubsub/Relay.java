package dev.balsa.proxy.pubsub;

import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.ReplyChannel;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.pubsub.PeerProtocol.Verb;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Publishes the messages of a proxy's clients through one node. The messages are numbered and kept until they are
 * answered. If the link fails, they are sent again through another node, and each {@link Inbox} discards those that it
 * already has. Owned by the loop of the links.
 */
public final class Relay {
    private static final int BATCH_MESSAGES = 256;
    private static final int BATCH_BYTES = 64 << 10;

    private final long publisher;
    private final LongSupplier timeoutMillis;
    private final LinkedHashMap<Long, Unanswered> unanswered = new LinkedHashMap<>();
    private final List<Publication> unsent = new ArrayList<>();
    private long lastSequence;
    private boolean connected;
    /** The highest sequence number that has been sent to any node. */
    private long sent;

    private long disconnectedNanos;

    /** @param sinceNanos the time of arrival, or 0 if there was a link */
    private record Unanswered(Publication message, ReplyChannel client, long sinceNanos) {}

    /** @param timeoutMillis how long a message waits for a node */
    public Relay(long publisher, LongSupplier timeoutMillis) {
        this.publisher = publisher;
        this.timeoutMillis = timeoutMillis;
        disconnectedNanos = System.nanoTime();
    }

    /** Queues a message. Returns true if the caller must schedule {@link #send}. */
    public boolean publish(Publication message, ReplyChannel client) {
        unanswered.put(++lastSequence, new Unanswered(message, client, connected ? 0 : System.nanoTime()));
        return connected && unsent.add(message) && unsent.size() == 1;
    }

    /** Writes the queued messages to the current link. */
    public void send(RespWriter link) {
        write(lastSequence - unsent.size() + 1, unsent, link);
        unsent.clear();
    }

    private void write(long first, List<Publication> messages, RespWriter link) {
        int to = 0;
        while (to < messages.size()) {
            int from = to;
            long bytes = messages.get(to++).bytes();
            while (to < messages.size()
                    && to - from < BATCH_MESSAGES
                    && bytes + messages.get(to).bytes() <= BATCH_BYTES) {
                bytes += messages.get(to++).bytes();
            }
            Verb.RELAY.begin(link, 2 + (long) Publication.WORDS * (to - from)).bulk(publisher);
            link.bulk(first + from);
            messages.subList(from, to).forEach(message -> message.write(link));
            sent = first + to - 1;
        }
    }

    /** Sends the unanswered messages on a new link. */
    public void connected(RespWriter link) {
        connected = true;
        if (sent > 0) {
            Verb.RELAY.begin(link, 2).bulk(publisher);
            link.bulk(0);
        }
        unanswered.forEach((sequence, one) -> write(sequence, List.of(one.message), link));
    }

    public void disconnected() {
        connected = false;
        disconnectedNanos = System.nanoTime();
        unsent.clear();
    }

    public void relayed(long sequence, long receivers) {
        Unanswered one = unanswered.remove(sequence);
        if (one != null) {
            byte[] reply = ReplyBytes.integer(receivers);
            one.client.reply(reply, 0, reply.length);
        }
    }

    /** Fails the messages that have waited for a node for too long. */
    public void tick(long nowNanos) {
        long timeout = TimeUnit.MILLISECONDS.toNanos(timeoutMillis.getAsLong());
        while (!connected && !unanswered.isEmpty()) {
            Map.Entry<Long, Unanswered> first = unanswered.firstEntry();
            long since = first.getValue().sinceNanos;
            if (nowNanos - disconnectedNanos < timeout || since != 0 && nowNanos - since < timeout) {
                return;
            }
            unanswered.remove(first.getKey());
            if (first.getKey() <= sent) {
                first.getValue().client.outcomeUnknown("no node is reachable");
            } else {
                byte[] reply = ReplyBytes.error(new Request.Refusal.NotLeader("").errorLine());
                first.getValue().client.reply(reply, 0, reply.length);
            }
        }
    }
}
