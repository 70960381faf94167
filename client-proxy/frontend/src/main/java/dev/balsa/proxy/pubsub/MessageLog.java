package dev.balsa.proxy.pubsub;

import java.util.ArrayDeque;
import java.util.List;

/** The recent part of a stream of messages, from which a process can resume. Guarded by its {@link Broker}. */
final class MessageLog {
    private static final long RETAINED_BYTES = 2 << 20;
    private static final int MESSAGE_OVERHEAD_BYTES = 160;

    /**
     * The messages at one position, which are delivered together.
     *
     * @param publisher the proxy for which the message was relayed, or 0
     */
    record Entry(long position, long publisher, long sequence, List<Publication> messages) {
        long bytes() {
            long bytes = MESSAGE_OVERHEAD_BYTES;
            for (int i = 0; i < messages.size(); i++) {
                bytes += MESSAGE_OVERHEAD_BYTES + messages.get(i).bytes();
            }
            return bytes;
        }
    }

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long bytes;
    private long start;

    /** All entries after this position are retained. */
    long start() {
        return start;
    }

    void append(Entry entry) {
        entries.addLast(entry);
        bytes += entry.bytes();
        while (bytes > RETAINED_BYTES) {
            Entry oldest = entries.removeFirst();
            bytes -= oldest.bytes();
            start = oldest.position;
        }
    }

    /** Discards all entries, because the stream is unknown up to the position. */
    void restartAt(long position) {
        entries.clear();
        bytes = 0;
        start = position;
    }

    List<Entry> after(long position) {
        return entries.stream().filter(entry -> entry.position > position).toList();
    }
}
