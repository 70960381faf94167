package dev.balsa.proxy.upstream;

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
 * The requests of a link as the node gets them: sent as its socket takes them, and kept until they are answered, so
 * that one can be given back. Owned by the link's loop.
 */
final class RequestQueue {
    private static final RespLimits OWN_REQUESTS =
            new RespLimits(Integer.MAX_VALUE - 64, Integer.MAX_VALUE, 64 << 10, Integer.MAX_VALUE - 64, 10, 16 << 10);
    private static final int FRAME_KEPT_BYTES = 64 << 10;
    /** So much is handed to the socket at once: a long request leaves as the node reads it. */
    static final int WRITE_BYTES = 512 << 10;

    private final ByteQueue bytes = new ByteQueue();
    private final RespDecoder decoder = new RespDecoder(OWN_REQUESTS);
    private final Args givenBack = new Args();
    private RespWriter frame = new RespWriter(256);
    /** All that was ever added, and what of it was sent. */
    private long added;
    private long sent;

    /** Bytes that are kept here. */
    int size() {
        return bytes.size();
    }

    /** Bytes that are to be sent. */
    long unsent() {
        return added - sent;
    }

    boolean isSent(InFlightRequest entry) {
        return entry.end <= sent;
    }

    /**
     * Adds the request of an entry, with what the node must know of it.
     *
     * @param group whose it is, if the node is to be told; else -1
     * @param alone whether nothing else is here until it is answered
     */
    void add(InFlightRequest entry, Request request, Args args, int group, boolean alone) {
        long origin = request.spec().isWrite() ? request.origin() : 0;
        int words = (origin != 0 ? 3 : 0) + (group >= 0 ? 3 : 0);
        int before = bytes.size();
        if (alone) {
            // It may be so long that the heap has room for one of it, and not for a copy.
            Args kept = RequestBytes.copy(args);
            entry.kept = kept;
            added += argumentBytes(kept);
            begin(kept, words, origin, group);
        } else if (words == 0 && args.isRespArray()) {
            bytes.append(args.array(), args.start(), args.end() - args.start());
        } else {
            begin(args, words, origin, group);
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

    /** Begins a request of so many words more, which are what the node must know of it. */
    private void begin(Args args, int words, long origin, int group) {
        frame.array((long) args.count() + words);
        if (origin != 0) {
            envelope(InternalCommand.FROM, origin);
        }
        if (group >= 0) {
            envelope(InternalCommand.GROUP, group);
        }
    }

    private void envelope(InternalCommand command, long number) {
        frame.bulk(InternalCommand.CONTAINER);
        frame.bulk(command.word());
        frame.bulk(number);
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
     * What is to be sent next.
     *
     * @param last the entry that was added last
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

    /** Nothing of what is here will be sent any more. Returns up to where it was: to compare with an entry's end. */
    long sendNoMore() {
        long until = sent;
        sent = added;
        return until;
    }

    /** The oldest request was answered. */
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
        // The bytes stay where they are until something is added; the frontend copies what it keeps.
        remove(entry);
        return args;
    }
}
