package dev.balsa.node.changefeed;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.export.EffectOutput;
import dev.balsa.node.export.Effects;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayDeque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 *     log      17: SET a 1, INCR b      18: (time)      19: MULTI DEL a, DEL b EXEC
 *     feed     17-1     17-2                            19-1   19-2
 *
 * Every replica applies the same entries, so all have the same changes under the same IDs, and a consumer can resume on
 * another node. The changes of one entry are delivered together, because the order of expirations within an entry may
 * differ between replicas.
 */

/** The changes made by a group's most recent entries. Owned by the group's loop. */
final class GroupFeed extends EffectOutput implements ApplyListener, ChangeRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFeed.class);
    private static final RespLimits ANY_SIZE = RespLimits.DEFAULT.withBulkMaxBytes(Integer.MAX_VALUE - 64);
    private static final int ENTRY_BYTES = 64;
    private static final int BLOCKS = 32;
    private static final int BLOCK_MAX_BYTES = 256 << 10;
    private static final long UNKNOWN = -1;

    private final Replica group;
    private final Runnable news;
    private final Effects effects = new Effects(this);
    private final RespWriter text = new RespWriter(16 << 10);
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    /** Blocks are reused, because the garbage collector would copy all newly allocated live blocks in each pause. */
    private final ArrayDeque<byte[]> spare = new ArrayDeque<>();
    private long bytes;
    private long bytesMax;
    /** The feed holds all changes after this index, and none up to it. */
    private long before;
    private boolean untold;

    /** The changes of one entry, as commands. */
    private static final class Entry {
        final byte[] block;
        final int from;
        final int to;
        final long millis;
        /** Assigned at the end of the next entry, or at the next read. */
        long index = UNKNOWN;

        Entry(byte[] block, int from, int to, long millis) {
            this.block = block;
            this.from = from;
            this.to = to;
            this.millis = millis;
        }
    }

    /** Receives changes. */
    interface Reader {
        /** Called before each entry. Returns false to stop. */
        boolean entry(long index);

        void change(int number, long millis, int database, Args command);
    }

    /** @param news called when new changes are available */
    GroupFeed(Replica group, Runnable news) {
        this.group = group;
        this.news = news;
    }

    /** Sets the retention, and starts the feed if {@code begins} is set. Must be called between two entries. */
    void keep(long most, boolean begins) {
        bytesMax = most;
        if (begins) {
            forget();
        }
        shrink();
    }

    private void forget() {
        entries.clear();
        bytes = 0;
        before = group.appliedIndex();
    }

    private void shrink() {
        // The newest entry is kept regardless of its size, because its index may not be known yet.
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

    /** Stores the pending changes after the newest entry, or in a new block. */
    private void add(long millis) {
        Entry last = entries.peekLast();
        int length = text.length();
        Entry entry;
        if (last != null && length <= last.block.length - last.to) {
            entry = new Entry(last.block, last.to, last.to + length, millis);
        } else {
            byte[] block = spare.isEmpty() || spare.getFirst().length < length
                    ? new byte[Math.max(length, blockBytes())] : spare.remove();
            entry = new Entry(block, 0, length, millis);
            bytes += block.length;
        }
        System.arraycopy(text.array(), 0, entry.block, entry.from, length);
        entries.add(entry);
        bytes += ENTRY_BYTES;
    }

    /** Returns the index of the last applied entry. */
    long newest() {
        return group.appliedIndex();
    }

    /** Returns whether all changes after an index are retained. */
    boolean hasAllBehind(long index) {
        return index >= before;
    }

    long before() {
        return before;
    }

    /** Delivers the changes after change {@code number} of entry {@code index}. */
    void read(long index, long number, Reader reader) {
        onPublished();
        RespDecoder decoder = new RespDecoder(ANY_SIZE);
        Args command = new Args();
        // Searches backward, because a consumer that keeps up is near the end.
        List<Entry> unread = entries.reversed().stream()
                .takeWhile(entry -> entry.index > index || entry.index == index && number != Long.MAX_VALUE).toList();
        for (Entry entry : unread.reversed()) {
            if (!reader.entry(entry.index)) {
                return;
            }
            int database = 0;
            int count = 0;
            for (int at = entry.from; at < entry.to; ) {
                at += decoder.decode(entry.block, at, entry.to, command);
                if (command.is(0, "SELECT")) {
                    database = (int) command.number(1);
                } else if (!command.is(0, "MULTI") && !command.is(0, "EXEC")
                        && (++count > number || entry.index > index)) {
                    reader.change(count, entry.millis, database, command);
                }
            }
        }
    }

    private void onPublished() {
        Entry newest = entries.peekLast();
        if (newest != null && newest.index == UNKNOWN) {
            newest.index = newest();
        }
    }

    // -- recording the group's changes ----------------------------------------------------------------------------

    @Override
    protected RespWriter next() {
        return text;
    }

    @Override
    protected void failed(RuntimeException bug) {
        LOG.error("failed to encode a command for the change feed; consumers will get an error", bug);
        untold = true;
    }

    @Override
    public void run(Command command, Call call) {
        effects.run(command, call);
    }

    @Override
    public void removed(int database, byte[] key) {
        effects.removed(database, key);
    }

    @Override
    public void fieldsExpired(int database, byte[] key, List<byte[]> fields) {
        effects.fieldsExpired(database, key, fields);
    }

    @Override
    public void entryEnds(ReplicaState state) {
        onPublished();
        effects.deaths(state.keyspace());
        if (text.length() > 0) {
            add(state.keyspace().logMillis());
            text.reset();
            forgetDatabase();
            news.run();
        }
        if (effects.takeTorn() || untold) {
            // A lost change is a gap. Dropping the history makes consumers get an error.
            untold = false;
            entries.clear();
            bytes = 0;
            before = newest() + 1;
        }
        if (bytes > bytesMax) {
            shrink();
        }
    }

    @Override
    public void replaced() {
        text.reset();
        forget();
    }
}
