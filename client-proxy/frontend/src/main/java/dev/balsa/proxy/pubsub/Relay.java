package dev.balsa.proxy.pubsub;

import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.ReplyChannel;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.pubsub.PeerProtocol.Verb;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages of a proxy's clients through one node. The messages are numbered and kept until they are
 * answered. If the link fails, they are sent again through another node, and each {@link Inbox} discards those that it
 * already has. Owned by the loop of the links.
 */
public final class Relay {
    private final long publisher;
    private final LongSupplier timeoutMillis;
    private final LinkedHashMap<Long, Unanswered> unanswered = new LinkedHashMap<>();
    private long lastSequence;
    private boolean connected;
    /** The highest sequence number that has been sent to any node. */
    private long sent;
    private long disconnectedNanos;

    private record Unanswered(Publication message, ReplyChannel client, long sinceNanos) {}

    /** @param timeoutMillis how long a message waits for a node */
    public Relay(long publisher, LongSupplier timeoutMillis) {
        this.publisher = publisher;
        this.timeoutMillis = timeoutMillis;
        disconnectedNanos = System.nanoTime();
    }

    /** @param link the output of the current node's link, or null if there is none */
    public void publish(Publication message, ReplyChannel client, @Nullable RespWriter link) {
        unanswered.put(++lastSequence, new Unanswered(message, client, link == null ? System.nanoTime() : 0));
        if (link != null) {
            write(lastSequence, message, link);
        }
    }

    private void write(long sequence, Publication message, RespWriter link) {
        Verb.RELAY.begin(link, 2 + Publication.WORDS).bulk(publisher);
        link.bulk(sequence);
        message.write(link);
        sent = sequence;
    }

    /** Sends the unanswered messages on a new link. */
    public void connected(RespWriter link) {
        connected = true;
        if (sent > 0) {
            Verb.RELAY.begin(link, 2).bulk(publisher);
            link.bulk(0);
        }
        unanswered.forEach((sequence, one) -> write(sequence, one.message, link));
    }

    public void disconnected() {
        connected = false;
        disconnectedNanos = System.nanoTime();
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
            boolean unknown = first.getKey() <= sent;
            if (nowNanos - (unknown ? disconnectedNanos : first.getValue().sinceNanos) < timeout) {
                return;
            }
            unanswered.remove(first.getKey());
            if (unknown) {
                first.getValue().client.outcomeUnknown("no node is reachable");
            } else {
                byte[] reply = ReplyBytes.error(new Request.Refusal.NotLeader("").errorLine());
                first.getValue().client.reply(reply, 0, reply.length);
            }
        }
    }
}
