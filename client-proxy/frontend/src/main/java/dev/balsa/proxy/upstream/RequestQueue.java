package dev.balsa.proxy.upstream;

import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.proxy.buffer.ByteQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of a link, and their bytes. They are sent as fast as the socket accepts them and kept until they are answered, so
 * that they can be returned for a retry. A run is one entry and one range of bytes, until one of its commands needs an
 * entry of its own. Owned by the link's event loop.
 */
final class RequestQueue {
    private static final RespLimits OWN_REQUESTS =
            new RespLimits(Integer.MAX_VALUE - 64, Integer.MAX_VALUE, 64 << 10, Integer.MAX_VALUE - 64, 10, 16 << 10);
    private static final int FRAME_KEPT_BYTES = 64 << 10;
    /** The maximum size of one socket write, so that a long request is sent at the pace of the node. */
    static final int WRITE_BYTES = 512 << 10;

    private final ArrayDeque<InFlightRequest> entries = new ArrayDeque<>();
    private final ByteQueue bytes;
    private final RespDecoder decoder = new RespDecoder(OWN_REQUESTS);
    private final Args givenBack = new Args();
    private RespWriter frame = new RespWriter(256);
    /** The total numbers of bytes added and sent. */
    private long added;

    private long sent;

    RequestQueue(ByteQueue bytes) {
        this.bytes = bytes;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Returns the entries in order. */
    Stream<InFlightRequest> entries() {
        return entries.stream();
    }

    /** Returns the oldest entry, which may be a run, or null. */
    @Nullable
    InFlightRequest peek() {
        return entries.peekFirst();
    }

    /** Returns the oldest request. It stays in the queue until {@link #remove} or {@link #giveBack}. */
    InFlightRequest first() {
        if (entries.getFirst().run != null) {
            split(entries.removeFirst()).reversed().forEach(entries::addFirst);
        }
        return entries.getFirst();
    }

    /** Returns the number of unanswered requests. */
    int count() {
        return entries()
                .mapToInt(entry -> entry.run == null ? 1 : entry.run.size() - entry.answered)
                .sum();
    }

    /** Returns an entry for each unanswered command of the oldest run, and drops the bytes of the others. */
    private List<InFlightRequest> split(InFlightRequest whole) {
        Run run = Objects.requireNonNull(whole.run);
        List<InFlightRequest> parts = new ArrayList<>();
        Args args = new Args();
        bytes.consumed(run.request(whole.answered).args(args).start());
        for (int i = whole.answered; i < run.size(); i++) {
            InFlightRequest part = new InFlightRequest(run.request(i), whole.group);
            run.request(i).args(args);
            part.bytes = args.end() - args.start();
            part.end = whole.end - whole.bytes + args.end();
            parts.add(part);
        }
        return parts;
    }

    /** The number of bytes stored. */
    int bytes() {
        return bytes.size();
    }

    /** The number of bytes not sent yet. */
    long unsent() {
        return added - sent;
    }

    boolean isSent(InFlightRequest entry) {
        return entry.end <= sent;
    }

    void add(Run run, int group) {
        InFlightRequest entry = new InFlightRequest(run, group);
        bytes.append(run.bytes(), 0, run.bytes().length);
        entry.bytes = run.bytes().length;
        append(entry);
    }

    private void append(InFlightRequest entry) {
        added += entry.bytes;
        entry.end = added;
        entries.addLast(entry);
    }

    /**
     * Adds an entry's request with its envelopes.
     *
     * @param group the group ID to send with the request, or -1
     * @param alone true if this is the only request until it is answered
     */
    void add(InFlightRequest entry, Args args, int group, boolean alone) {
        Request request = entry.request;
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
        entry.envelopeWords = words;
        append(entry);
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

    /** Returns the next bytes to send. */
    ByteBuf next(ByteBufAllocator allocator) {
        Args kept = entries.getLast().kept;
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

    /** Removes the oldest entry after it was answered. */
    void remove() {
        bytes.consumed(entries.removeFirst().bytes);
    }

    /** Makes a request that was removed the only one again. It cannot be given back any more. */
    void restore(InFlightRequest entry) {
        entry.bytes = 0;
        entries.addFirst(entry);
    }

    /** Removes the oldest request, which is returned as it was submitted. Valid until the next call. */
    Args giveBack() {
        InFlightRequest entry = first();
        Args kept = entry.kept;
        if (kept != null) {
            remove();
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
        remove();
        return args;
    }
}
