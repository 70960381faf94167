package dev.balsa.proxy.upstream;

import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.buffer.ByteQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * The encoded requests of a link. They are sent as fast as the socket accepts them and kept until they are answered, so
 * that they can be returned for a retry. Owned by the link's event loop.
 */
final class RequestQueue {
    private static final RespLimits OWN_REQUESTS =
            new RespLimits(Integer.MAX_VALUE - 64, Integer.MAX_VALUE, 64 << 10, Integer.MAX_VALUE - 64, 10, 16 << 10);
    private static final int FRAME_KEPT_BYTES = 64 << 10;
    /** The maximum size of one socket write, so that a long request is sent at the pace of the node. */
    static final int WRITE_BYTES = 512 << 10;

    private final ByteQueue bytes = new ByteQueue();
    private final RespDecoder decoder = new RespDecoder(OWN_REQUESTS);
    private final Args givenBack = new Args();
    private RespWriter frame = new RespWriter(256);
    /** The total numbers of bytes added and sent. */
    private long added;

    private long sent;

    /** The number of bytes stored. */
    int size() {
        return bytes.size();
    }

    /** The number of bytes not sent yet. */
    long unsent() {
        return added - sent;
    }

    boolean isSent(InFlightRequest entry) {
        return entry.end <= sent;
    }

    /**
     * Adds an entry's request with its envelopes.
     *
     * @param group the group ID to send with the request, or -1
     * @param alone true if this is the only request until it is answered
     */
    void add(InFlightRequest entry, Request request, Args args, int group, boolean alone) {
        long origin = request.spec().isWrite() ? request.origin() : 0;
        int words = (origin != 0 ? 3 : 0) + (group >= 0 ? 3 : 0);
        int before = bytes.size();
        if (alone) {
            // The request may be so large that the heap has no space for a second copy.
            Args kept = RequestBytes.copy(args);
            entry.kept = kept;
            added += argumentBytes(kept);
            begin(request, kept, words, origin, group);
        } else if (words == 0 && args.isRespArray()) {
            bytes.append(args.array(), args.start(), args.end() - args.start());
        } else {
            begin(request, args, words, origin, group);
            RequestBytes.appendArguments(args, frame);
        }
        if (frame.length() > 0) {
            bytes.append(frame.array(), 0, frame.length());
            frame.reset();
            if (frame.array().length > FRAME_KEPT_BYTES) {
                frame = new RespWriter(256);
            }
        }
        entry.bytes = bytes.size() - before;
        added += entry.bytes;
        entry.envelopeWords = words;
        entry.end = added;
    }

    /** Writes the array header and the envelopes, which add {@code words} arguments. */
    private void begin(Request request, Args args, int words, long origin, int group) {
        frame.array((long) args.count() + words);
        if (origin != 0) {
            envelope(InternalCommand.FROM).bulk(origin);
        }
        if (group >= 0 && request.assumesOneGroup()) {
            envelope(InternalCommand.GROUP).bulk(GroupEnvelope.onlyGroup(group));
        } else if (group >= 0) {
            envelope(InternalCommand.GROUP).bulk(group);
        }
    }

    /** Writes an envelope up to its argument. */
    private RespWriter envelope(InternalCommand command) {
        frame.bulk(InternalCommand.CONTAINER);
        frame.bulk(command.word());
        return frame;
    }

    /** The length of a RESP array without its first line. */
    private static int argumentBytes(Args array) {
        int from = array.start();
        while (array.array()[from] != '\n') {
            from++;
        }
        return array.end() - from - 1;
    }

    /**
     * Returns the next bytes to send.
     *
     * @param last the most recently added entry
     */
    ByteBuf next(ByteBufAllocator allocator, InFlightRequest last) {
        Args kept = last.kept;
        int ofKept = kept == null ? 0 : (int) Math.min(unsent(), argumentBytes(kept));
        int ofQueue = (int) (unsent() - ofKept);
        int length = Math.min(ofQueue > 0 ? ofQueue : ofKept, WRITE_BYTES);
        ByteBuf out = allocator.ioBuffer(length);
        if (ofQueue > 0 || kept == null) {
            out.writeBytes(bytes.array(), bytes.to() - ofQueue, length);
        } else {
            out.writeBytes(kept.array(), kept.end() - ofKept, length);
        }
        sent += length;
        return out;
    }

    /** Cancels all unsent bytes. Returns the offset sent so far, for comparison with an entry's end. */
    long sendNoMore() {
        long until = sent;
        sent = added;
        return until;
    }

    /** Removes the oldest request after it was answered. */
    void remove(InFlightRequest entry) {
        bytes.consumed(entry.bytes);
        entry.bytes = 0;
    }

    /** Removes the oldest request, which is returned as it was submitted. Valid until the next call. */
    Args giveBack(InFlightRequest entry) {
        Args kept = entry.kept;
        if (kept != null) {
            remove(entry);
            return kept;
        }
        int from = bytes.from();
        decoder.reset();
        int length = decoder.decode(bytes.array(), from, from + entry.bytes, givenBack);
        if (length != entry.bytes) {
            throw new IllegalStateException("a request of " + entry.bytes + " bytes was decoded as " + length);
        }
        Args args = entry.envelopeWords > 0 ? RequestBytes.tail(givenBack, entry.envelopeWords) : givenBack;
        // The bytes stay in place until something is added; the frontend copies what it keeps.
        remove(entry);
        return args;
    }
}
