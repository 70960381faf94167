package dev.balsa.raft.log;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of one {@link Journal} write: entries of several logs, as the payload of one record. Owned by the writing
 * thread.
 *
 * <pre>
 * for each entry
 *  0 int   length of the payload   4 byte type   5 byte flags: 1 = the mark is valid
 *  6 short length of the name
 *  8 long  id of the log   16 long its epoch   24 long index   32 long term   40 long mark
 * 48       name of the log in UTF-8, payload
 * </pre>
 */
final class JournalRound implements EntryBatch {
    private static final int HEADER_BYTES = 48;
    private static final byte FLAG_MARK = 1;

    private final ByteBuffer entries;
    private long index;

    JournalRound(int bytesMax) {
        entries = ByteBuffer.allocateDirect(bytesMax).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Adds a batch. Returns false, and adds nothing, if it does not fit completely. */
    boolean add(byte[] name, SegmentLog log, EntryBatch batch) {
        long bytes = 0;
        for (int i = 0; i < batch.count(); i++) {
            bytes += HEADER_BYTES + name.length + batch.payload(i).remaining();
        }
        if (bytes > entries.remaining()) {
            return false;
        }
        for (int i = 0; i < batch.count(); i++) {
            ByteBuffer payload = batch.payload(i);
            boolean marked = batch.hasMark(i);
            entries.putInt(payload.remaining()).put(batch.type(i).code()).put(marked ? FLAG_MARK : 0);
            entries.putShort((short) name.length).putLong(log.id()).putLong(log.epoch());
            entries.putLong(batch.index(i)).putLong(batch.term(i)).putLong(marked ? batch.mark(i) : 0);
            entries.put(name);
            entries.put(entries.position(), payload, payload.position(), payload.remaining());
            entries.position(entries.position() + payload.remaining());
        }
        return true;
    }

    boolean isEmpty() {
        return entries.position() == 0;
    }

    /** Completes the round as the journal's record at {@code journalIndex}. */
    EntryBatch at(long journalIndex) {
        index = journalIndex;
        entries.flip();
        return this;
    }

    void clear() {
        entries.clear();
    }

    /** An entry that was found in a journal, to be appended to its log. */
    record Found(String name, long logId, long epoch, LogRecord entry) implements EntryBatch {
        /** @throws LogDamagedException if there is a gap between the log and this entry */
        void requireIndex(long next) throws LogDamagedException {
            if (entry().index() != next) {
                throw new LogDamagedException(
                        entry().file(),
                        entry().offset(),
                        next,
                        "expected this entry of " + name() + ", found entry " + entry().index());
            }
        }

        /**
         * Returns false if the entry belongs to another log of that name, or the log has been truncated since, in which
         * case the entry was synced first.
         */
        boolean isOf(long id, long now) {
            return logId == id && epoch == now;
        }

        @Override
        public int count() {
            return 1;
        }

        @Override
        public long index(int i) {
            return entry.index();
        }

        @Override
        public long term(int i) {
            return entry.term();
        }

        @Override
        public RecordType type(int i) {
            return entry.type();
        }

        @Override
        public ByteBuffer payload(int i) {
            return ByteBuffer.wrap(entry.payload());
        }

        @Override
        public boolean hasMark(int i) {
            return entry.hasMark();
        }

        @Override
        public long mark(int i) {
            return entry.mark();
        }
    }

    static List<Found> read(LogRecord round) throws LogDamagedException {
        ByteBuffer bytes = ByteBuffer.wrap(round.payload()).order(ByteOrder.LITTLE_ENDIAN);
        List<Found> found = new ArrayList<>();
        while (bytes.hasRemaining()) {
            int length = bytes.getInt();
            RecordType type = RecordType.ofCode(bytes.get());
            boolean marked = bytes.get() == FLAG_MARK;
            byte[] name = new byte[bytes.getShort()];
            long id = bytes.getLong();
            long epoch = bytes.getLong();
            long index = bytes.getLong();
            long term = bytes.getLong();
            long mark = bytes.getLong();
            if (type == null) {
                throw new LogDamagedException(round.file(), round.offset(), round.index(), "an entry of unknown type");
            }
            bytes.get(name);
            byte[] payload = new byte[length];
            bytes.get(payload);
            found.add(new Found(
                    new String(name, StandardCharsets.UTF_8),
                    id,
                    epoch,
                    new LogRecord(index, term, type, payload, marked, mark, round.file(), round.offset())));
        }
        return found;
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public long index(int i) {
        return index;
    }

    @Override
    public long term(int i) {
        return 0;
    }

    @Override
    public RecordType type(int i) {
        return RecordType.DATA;
    }

    @Override
    public ByteBuffer payload(int i) {
        return entries;
    }

    @Override
    public boolean hasMark(int i) {
        return false;
    }

    @Override
    public long mark(int i) {
        return 0;
    }
}
