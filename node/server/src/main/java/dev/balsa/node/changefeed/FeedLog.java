package dev.balsa.node.changefeed;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayDeque;
import java.util.List;

/*
 *     log      17: SET a 1, INCR b      18: (time)      19: MULTI DEL a, DEL b EXEC
 *     feed     17-1     17-2                            19-1   19-2
 *
 * Every replica applies the same entries, so all have the same changes under the same IDs, and a consumer can resume on
 * another node. The changes of one entry are delivered together, because the order of expirations within an entry may
 * differ between replicas.
 */

/** The changes made by a group's most recent entries. It may outlive the replica. Owned by the group's loop. */
final class FeedLog {
    /** The name of the markers, which no effect has. */
    static final String MARKER = "BALSA";
    /** {@code BALSA SLOTS slots} gives the scope of the next change, and is not a change itself. */
    static final String SCOPE = "SLOTS";

    private static final RespLimits ANY_SIZE = RespLimits.DEFAULT.withBulkMaxBytes(Integer.MAX_VALUE - 64);
    private static final int ENTRY_BYTES = 64;
    private static final int BLOCKS = 32;
    private static final int BLOCK_MAX_BYTES = 256 << 10;

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    /** Blocks are reused, because the garbage collector would copy all newly allocated live blocks in each pause. */
    private final ArrayDeque<byte[]> spare = new ArrayDeque<>();

    private long bytes;
    private long bytesMax;
    /** The log holds all changes after this index, and none up to it. */
    private long before;

    private long newest;

    /** The changes of one entry, as commands. */
    @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
    private record Entry(long index, long millis, byte[] block, int from, int to) {}

    /** Receives changes. */
    interface Reader {
        /** Called before each entry. Returns false to stop. */
        boolean entry(long index);

        /** @param slots the slots to which a command without keys applies; empty if there is no such limit */
        void change(int number, long millis, int database, String slots, Args command);
    }

    /** Sets the retention. */
    void keep(long most) {
        bytesMax = most;
        shrink();
    }

    /** Drops all changes, and continues after the index. */
    void restart(long index) {
        entries.clear();
        spare.clear();
        bytes = 0;
        before = index;
        newest = index;
    }

    /** Notes that the log is complete up to the index. */
    void advance(long index) {
        newest = Math.max(newest, index);
    }

    /** Stores the changes of an entry, which are those of {@code head} followed by those of {@code tail}. */
    void append(long index, long millis, RespWriter head, RespWriter tail) {
        Entry last = entries.peekLast();
        int length = head.length() + tail.length();
        Entry entry;
        if (last != null && length <= last.block.length - last.to) {
            entry = new Entry(index, millis, last.block, last.to, last.to + length);
        } else {
            byte[] block = spare.isEmpty() || spare.getFirst().length < length
                    ? new byte[Math.max(length, blockBytes())]
                    : spare.remove();
            entry = new Entry(index, millis, block, 0, length);
            bytes += block.length;
        }
        System.arraycopy(head.array(), 0, entry.block, entry.from, head.length());
        System.arraycopy(tail.array(), 0, entry.block, entry.from + head.length(), tail.length());
        entries.add(entry);
        bytes += ENTRY_BYTES;
        shrink();
    }

    private void shrink() {
        // The newest entry is kept regardless of its size.
        while (bytes > bytesMax && entries.size() > 1) {
            Entry oldest = entries.removeFirst();
            bytes -= ENTRY_BYTES;
            before = oldest.index;
            if (entries.getFirst().from == 0) {
                bytes -= oldest.block.length;
                if (oldest.block.length == blockBytes() && spare.isEmpty()) {
                    spare.add(oldest.block);
                }
            }
        }
    }

    private int blockBytes() {
        return (int) Math.min(BLOCK_MAX_BYTES, bytesMax / BLOCKS);
    }

    /** Returns the index of the last applied entry. */
    long newest() {
        return newest;
    }

    /** Returns an index after which no entry has changes. */
    long lastChanged() {
        return entries.isEmpty() ? before : entries.getLast().index;
    }

    /** Returns the lowest index whose changes are retained. */
    long oldest() {
        return before + 1;
    }

    /** Returns whether all changes after an ID are retained. Number 0 precedes the changes of its entry. */
    boolean hasAllAfter(long index, long number) {
        return index > before || index == before && (number > 0 || before == 0);
    }

    /** Delivers the changes after change {@code number} of entry {@code index}. */
    void read(long index, long number, Reader reader) {
        RespDecoder decoder = new RespDecoder(ANY_SIZE);
        Args command = new Args();
        // Searches backward, because a consumer that keeps up is near the end.
        List<Entry> unread = entries.reversed().stream()
                .takeWhile(entry -> entry.index > index || entry.index == index && number != Long.MAX_VALUE)
                .toList();
        for (Entry entry : unread.reversed()) {
            if (!reader.entry(entry.index)) {
                return;
            }
            int database = 0;
            int count = 0;
            String slots = "";
            for (int at = entry.from; at < entry.to; ) {
                at += decoder.decode(entry.block, at, entry.to, command);
                if (command.is(0, "SELECT")) {
                    database = (int) command.number(1);
                } else if (command.is(0, MARKER) && command.is(1, SCOPE)) {
                    slots = command.text(2);
                } else if (!command.is(0, "MULTI")
                        && !command.is(0, "EXEC")
                        && (++count > number || entry.index > index)) {
                    reader.change(
                            count,
                            entry.millis,
                            command.is(0, MARKER) ? 0 : database,
                            !slots.isEmpty() && affectsDatabases(command) ? slots : "",
                            command);
                }
            }
        }
    }

    /** Returns whether a command changes keys without naming them. */
    static boolean affectsDatabases(Args command) {
        return command.is(0, "FLUSHALL") || command.is(0, "FLUSHDB") || command.is(0, "SWAPDB");
    }
}
