package dev.balsa.proxy.pubsub;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/*
 * Every node and proxy keeps a link to every other node. It sends BALSA PEER with a verb, and the node sends push
 * messages of bulk strings that start with an event. No verb has a reply.
 *
 *   COUNT (kind name clients)...                    the number of subscribers of these names has changed
 *   OPEN process run position (group index)...      resume the streams after these positions; -1 = from now on
 *       OPENED run previousRun port port complete   complete: the node's stream is retained from the position on
 *   SYNC position (group index)...                  report the positions, and renew the lease
 *       SYNCED position burst (group index exact)...
 *   ACK position                                    confirm the node's stream up to the position
 *   RELAY publisher sequence (shard channel text)...
 *                                                   publish for a proxy; without messages: the proxy has changed nodes
 *       RELAYED sequence receivers...               the replies, from this sequence number on
 *   ASK id word...                                  send a query to the node and all its other peers
 *       ANSWERS id reply...
 *       QUERY id word...                            id 0 needs no answer
 *   ANSWER id reply
 *   CLOSE                                           the process has no subscribers anymore
 *
 *       PUBLISHED position burst publisher sequence [shard channel text]
 *       LEADS group index                           the group's stream continues here, complete after the index
 *       APPLIED group index exact (shard channel text)...
 *       STOPPED                                     the node has sent its last message
 */
/** The messages on the link between a process and a node. Stateless. */
public final class PeerProtocol {
    /** A node waits this long after the last sign of life of a process before it stops waiting for its ACK. */
    public static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The position of a process that needs no earlier messages. */
    public static final long NOW = -1;

    /** A message to the node. */
    public enum Verb {
        COUNT,
        OPEN,
        SYNC,
        ACK,
        RELAY,
        ASK,
        ANSWER,
        CLOSE;

        /** Starts the message; its arguments follow as bulk strings. */
        public RespWriter begin(RespWriter out, long arguments) {
            out.array(3 + arguments);
            out.bulk(InternalCommand.CONTAINER);
            out.bulk(InternalCommand.PEER.word());
            out.bulk(name());
            return out;
        }
    }

    /** A message from the node. */
    public enum Event {
        PUBLISHED,
        APPLIED,
        SYNCED,
        RELAYED,
        OPENED,
        LEADS,
        QUERY,
        ANSWERS,
        STOPPED;

        /** Writes the message with these leading arguments; {@code more} bulk strings must follow. */
        RespWriter begin(RespWriter out, long more, long... numbers) {
            out.push(1 + numbers.length + more);
            out.bulk(name());
            for (long number : numbers) {
                out.bulk(number);
            }
            return out;
        }
    }

    private PeerProtocol() {}

    /** Returns the constant that an argument names, or null. */
    public static <T extends Enum<T>> @Nullable T find(T[] constants, Args args, int at) {
        for (T constant : constants) {
            if (args.is(at, constant.name())) {
                return constant;
            }
        }
        return null;
    }

    static long flag(boolean value) {
        return value ? 1 : 0;
    }

    /** Reads the messages from an argument to the end. */
    static List<Publication> publications(Args args, int from) {
        List<Publication> all = new ArrayList<>((args.count() - from) / Publication.WORDS);
        for (int at = from; at + Publication.WORDS <= args.count(); at += Publication.WORDS) {
            all.add(Publication.read(args, at));
        }
        return all;
    }

    /** Reads pairs of group and index from an argument to the end. */
    static Map<Integer, Long> positions(Args args, int from) {
        Map<Integer, Long> all = new HashMap<>();
        for (int at = from; at + 1 < args.count(); at += 2) {
            all.put((int) args.number(at), args.number(at + 1));
        }
        return all;
    }
}
