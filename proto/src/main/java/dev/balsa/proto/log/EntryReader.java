package dev.balsa.proto.log;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Locale;
import java.util.zip.CRC32C;

/**
 * Reads an entry of the log, command by command, and is used again for the next. Every damage that a checksum can find
 * is found by {@link #wrap}; whatever is wrong is an {@link EntryFormatException} and nothing else. Owned by one
 * thread.
 */
public final class EntryReader {
    private final CRC32C checksum = new CRC32C();
    private byte[] array = {};
    private int start;
    private int end;
    private int at;
    private int left;
    private int database;
    /** Whether there are runs; where the next one stands, and what is left of the one that was begun. */
    private boolean numbered;
    private int runAt;
    private int runLeft;
    private long sessionId;
    private long number;

    /**
     * Begins to read the entry that fills {@code entry} from its position to its limit. The buffer is not changed; the
     * bytes must not change while they are read. A buffer without an accessible array is copied.
     *
     * @throws EntryFormatException if it is no entry of this version, or its checksum does not fit
     */
    public EntryReader wrap(ByteBuffer entry) {
        int size = entry.remaining();
        if (entry.hasArray()) {
            array = entry.array();
            start = entry.arrayOffset() + entry.position();
        } else {
            array = new byte[size];
            entry.get(entry.position(), array);
            start = 0;
        }
        return begin(size);
    }

    /** As the other, of the bytes {@code array[offset, offset + size)}. */
    public EntryReader wrap(byte[] array, int offset, int size) {
        this.array = array;
        this.start = offset;
        return begin(size);
    }

    private EntryReader begin(int size) {
        end = start + size;
        at = end;
        left = 0;
        database = 0;
        runAt = start + EntryHeader.BYTES;
        runLeft = 0;
        sessionId = 0;
        number = 0;
        if (size < EntryHeader.BYTES) {
            throw new EntryFormatException(size + " bytes are less than a header", size);
        }
        if (array[start] != EntryHeader.VERSION) {
            throw new EntryFormatException("version " + (array[start] & 0xff), 0);
        }
        checksum.reset();
        checksum.update(array, start + EntryHeader.CHECKED_FROM, size - EntryHeader.CHECKED_FROM);
        int stored = (int) EntryWriter.INT.get(array, start + EntryHeader.CHECKSUM_AT);
        if (stored != (int) checksum.getValue()) {
            throw new EntryFormatException(
                    String.format(Locale.ROOT, "checksum %08x where %08x stands", (int) checksum.getValue(), stored),
                    EntryHeader.CHECKSUM_AT);
        }
        if ((array[start + EntryHeader.FLAGS_AT] & ~EntryHeader.KNOWN) != 0) {
            throw new EntryFormatException("unknown flags", EntryHeader.FLAGS_AT);
        }
        // The checksum does not cover the flags.
        boolean moved = (array[start + EntryHeader.FLAGS_AT] & EntryHeader.SLOTS) != 0;
        if (moved != (slotsVersion() != 0)) {
            throw new EntryFormatException("slots of version " + slotsVersion(), EntryHeader.SLOTS_AT);
        }
        numbered = (array[start + EntryHeader.FLAGS_AT] & EntryHeader.SENDERS) != 0;
        int commandsAt = EntryHeader.BYTES + runs() * EntryHeader.RUN_BYTES;
        if (numbered != (runs() != 0) || commandsAt > size) {
            throw new EntryFormatException(runs() + " runs of numbers", EntryHeader.RUNS_AT);
        }
        left = count();
        if (left < 0) {
            throw new EntryFormatException("count " + left, EntryHeader.COUNT_AT);
        }
        at = start + commandsAt;
        return this;
    }

    /** The leader's time, milliseconds since 1970. */
    public long leaderMillis() {
        return (long) EntryWriter.LONG.get(array, start + EntryHeader.TIME_AT);
    }

    /** Whether blocking commands of the entry wait; in entries of an older version they answer at once. */
    public boolean waits() {
        return (array[start + EntryHeader.FLAGS_AT] & EntryHeader.WAITS) != 0;
    }

    /** Whether a part of a long command may be in it, or the word to run one. */
    public boolean hasParts() {
        return (array[start + EntryHeader.FLAGS_AT] & EntryHeader.PARTS) != 0;
    }

    /**
     * Whether commands have the effects of Redis 7.2 throughout; in entries of an older version scripts have some of
     * 7.0.
     */
    public boolean isAs72() {
        return (array[start + EntryHeader.FLAGS_AT] & EntryHeader.AS_7_2) != 0;
    }

    /** Whether the group is at cluster level 3 from this entry on. */
    public boolean isLevel3() {
        return (array[start + EntryHeader.FLAGS_AT] & EntryHeader.LEVEL_3) != 0;
    }

    /** Whether an entry that nobody has begun to read says if a script may write. */
    public static boolean isVerdict(ByteBuffer entry) {
        return entry.remaining() > EntryHeader.BYTES
                && (entry.get(entry.position() + EntryHeader.FLAGS_AT) & EntryHeader.VERDICT) != 0;
    }

    /** Whether, by an entry that nobody has begun to read, slots of the group had moved before. */
    public static boolean hasMovedSlots(ByteBuffer entry) {
        return entry.remaining() >= EntryHeader.BYTES
                && (entry.get(entry.position() + EntryHeader.FLAGS_AT) & EntryHeader.SLOTS) != 0;
    }

    /** As {@link #count()}, of an entry that nobody has begun to read, and that is not checked. */
    public static int count(ByteBuffer entry) {
        return entry.remaining() < EntryHeader.BYTES ? 0
                : entry.duplicate().order(ByteOrder.LITTLE_ENDIAN).getInt(entry.position() + EntryHeader.COUNT_AT);
    }

    /** Seed of all chance in this entry. */
    public long seed() {
        return (long) EntryWriter.LONG.get(array, start + EntryHeader.SEED_AT);
    }

    /** Commands of the entry, SELECT not counted. */
    public int count() {
        return (int) EntryWriter.INT.get(array, start + EntryHeader.COUNT_AT);
    }

    /** The version of the group's slots under which the commands were taken; 0: they were not looked at. */
    public int slotsVersion() {
        return (int) EntryWriter.INT.get(array, start + EntryHeader.SLOTS_AT);
    }

    private int runs() {
        return (short) EntryWriter.SHORT.get(array, start + EntryHeader.RUNS_AT) & 0xffff;
    }

    /**
     * Decodes the next command into {@code args}, whose slices lie in the entry's own bytes.
     *
     * @return false after the last
     * @throws EntryFormatException if what stands there is no command, or something follows the last
     */
    public boolean next(Args args) {
        if (left == 0) {
            if (at != end) {
                throw new EntryFormatException("bytes after the last command", at - start);
            }
            return false;
        }
        decode(args);
        while (args.count() == 2 && args.is(0, "SELECT")) {
            database = number(args);
            decode(args);
        }
        left--;
        if (numbered) {
            nextNumber();
        }
        return true;
    }

    private void nextNumber() {
        number++;
        if (runLeft == 0) {
            boolean more = runAt < start + EntryHeader.BYTES + runs() * EntryHeader.RUN_BYTES;
            long run = more ? (long) EntryWriter.LONG.get(array, runAt + Long.BYTES) : Integer.MAX_VALUE;
            sessionId = more ? (long) EntryWriter.LONG.get(array, runAt) : 0;
            number = run >>> EntryWriter.RUN_BITS;
            runLeft = (int) run & (more ? EntryWriter.RUN_MAX : Integer.MAX_VALUE);
            if (runLeft == 0) {
                throw new EntryFormatException("a run of no commands", runAt - start);
            }
            runAt += EntryHeader.RUN_BYTES;
        }
        runLeft--;
    }

    /** Who has given a number to the command which {@link #next} gave last; 0: nobody. */
    public long sessionId() {
        return sessionId;
    }

    /** That number. */
    public long number() {
        return number;
    }

    /** The database that the command which {@link #next} gave last runs in. */
    public int database() {
        return database;
    }

    private void decode(Args args) {
        int length = RespArrays.decode(array, at, end, args);
        if (length == 0) {
            throw new EntryFormatException("no command", at - start);
        }
        at += length;
    }

    private int number(Args args) {
        int digits = args.length(1);
        int number = 0;
        for (int i = 0; i < digits; i++) {
            int digit = array[args.offset(1) + i] - '0';
            if (digit < 0 || digit > 9 || digits > 9) {
                throw new EntryFormatException("SELECT of no number", args.offset(1) - start);
            }
            number = number * 10 + digit;
        }
        return number;
    }
}
