package dev.balsa.proto.log;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Locale;
import java.util.zip.CRC32C;

/**
 * Reads a log entry command by command; reusable for the next entry. {@link #wrap} detects all corruption that a
 * checksum can detect. Every format error is reported as an {@link EntryFormatException}. Owned by one thread.
 */
public final class EntryReader {
    private static final byte[] NOTHING = {};

    private final CRC32C checksum = new CRC32C();
    private byte[] array = NOTHING;
    private int start;
    private int end;
    private int at;
    private int left;
    private int database;
    /** True if the entry has runs. The next fields are the position of the next run and the rest of the current one. */
    private boolean numbered;

    private int runAt;
    private int runLeft;
    private long sessionId;
    private long number;

    /**
     * Starts reading the entry between the position and the limit of {@code entry}. The buffer is not modified; its
     * bytes must not change while they are read. A buffer without an accessible array is copied.
     *
     * @throws EntryFormatException if it is not an entry of this version, or its checksum does not match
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

    /** Starts reading the entry in {@code array[offset, offset + size)}. */
    public EntryReader wrap(byte[] array, int offset, int size) {
        this.array = array;
        this.start = offset;
        return begin(size);
    }

    /** Continues from the position of another reader, without moving that one. Session numbers are not read. */
    public void peekAfter(EntryReader other) {
        array = other.array;
        start = other.start;
        end = other.end;
        at = other.at;
        left = other.left;
        database = other.database;
        numbered = false;
    }

    /** Drops the reference to the entry's bytes. */
    public void clear() {
        array = NOTHING;
        at = end;
        left = 0;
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
        if (array[start] != EntryHeader.VERSION_IN_FLAGS
                && (array[start] < ClusterVersion.V4.number() || array[start] > ClusterVersion.NEWEST.number())) {
            throw new EntryFormatException("version " + (array[start] & 0xff), 0);
        }
        checksum.reset();
        checksum.update(array, start + EntryHeader.CHECKED_FROM, size - EntryHeader.CHECKED_FROM);
        int stored = (int) EntryWriter.INT.get(array, start + EntryHeader.CHECKSUM_AT);
        if (stored != (int) checksum.getValue()) {
            throw new EntryFormatException(
                    String.format(Locale.ROOT, "checksum is %08x, expected %08x", (int) checksum.getValue(), stored),
                    EntryHeader.CHECKSUM_AT);
        }
        if (hasBudget() && !version().supports(Feature.MEMORY_BUDGET)) {
            throw new EntryFormatException("unknown flags", EntryHeader.FLAGS_AT);
        }
        end -= hasBudget() ? EntryHeader.BUDGET_BYTES : 0;
        // The checksum does not cover the flags.
        boolean moved = (array[start + EntryHeader.FLAGS_AT] & EntryHeader.SLOTS) != 0;
        if (moved != (slotsVersion() != 0)) {
            throw new EntryFormatException("slots of version " + slotsVersion(), EntryHeader.SLOTS_AT);
        }
        numbered = (array[start + EntryHeader.FLAGS_AT] & EntryHeader.SENDERS) != 0;
        int commandsAt = EntryHeader.BYTES + runs() * EntryHeader.RUN_BYTES;
        if (numbered != (runs() != 0) || commandsAt > end - start) {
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

    public MemoryBudget budget() {
        return !hasBudget()
                ? MemoryBudget.UNLIMITED
                : new MemoryBudget(
                        (int) EntryWriter.INT.get(array, end) * MemoryBudget.UNIT_BYTES,
                        (int) EntryWriter.INT.get(array, end + Integer.BYTES) * MemoryBudget.UNIT_BYTES);
    }

    private boolean hasBudget() {
        return (array[start + EntryHeader.FLAGS_AT] & EntryHeader.BUDGET) != 0;
    }

    /** Returns whether blocking commands in the entry block; in entries of an older release they reply immediately. */
    public boolean waits() {
        return (array[start + EntryHeader.FLAGS_AT] & EntryHeader.WAITS) != 0;
    }

    /** Returns whether the entry may contain a part of a long command, or the record that runs one. */
    public boolean hasParts() {
        return (array[start + EntryHeader.FLAGS_AT] & EntryHeader.PARTS) != 0;
    }

    /** Returns the cluster version that the entry states. A leader's own records state the first version. */
    public ClusterVersion version() {
        if (array[start] != EntryHeader.VERSION_IN_FLAGS) {
            return ClusterVersion.of(array[start]);
        }
        int flags = array[start + EntryHeader.FLAGS_AT];
        return (flags & EntryHeader.VERSION_3) != 0
                ? ClusterVersion.V3
                : (flags & EntryHeader.VERSION_2) != 0 ? ClusterVersion.V2 : ClusterVersion.V1;
    }

    /** Returns whether an unparsed entry holds the verdict on whether a script may write. */
    public static boolean isVerdict(ByteBuffer entry) {
        return entry.remaining() > EntryHeader.BYTES
                && (entry.get(entry.position() + EntryHeader.FLAGS_AT) & EntryHeader.VERDICT) != 0;
    }

    /** Returns whether an unparsed entry shows that the group's slots had changed before it. */
    public static boolean hasMovedSlots(ByteBuffer entry) {
        return entry.remaining() >= EntryHeader.BYTES
                && (entry.get(entry.position() + EntryHeader.FLAGS_AT) & EntryHeader.SLOTS) != 0;
    }

    /** Like {@link #count()}, for an unparsed entry, which is not validated. */
    public static int count(ByteBuffer entry) {
        return entry.remaining() < EntryHeader.BYTES
                ? 0
                : entry.duplicate().order(ByteOrder.LITTLE_ENDIAN).getInt(entry.position() + EntryHeader.COUNT_AT);
    }

    /** The seed of all randomness in this entry. */
    public long seed() {
        return (long) EntryWriter.LONG.get(array, start + EntryHeader.SEED_AT);
    }

    /** The number of commands in the entry, excluding SELECT. */
    public int count() {
        return (int) EntryWriter.INT.get(array, start + EntryHeader.COUNT_AT);
    }

    /** The version of the group's slots under which the commands were accepted; 0 if they were not checked. */
    public int slotsVersion() {
        return (int) EntryWriter.INT.get(array, start + EntryHeader.SLOTS_AT);
    }

    private int runs() {
        return (short) EntryWriter.SHORT.get(array, start + EntryHeader.RUNS_AT) & 0xffff;
    }

    /**
     * Decodes the next command into {@code args}, whose slices refer to the entry's own bytes.
     *
     * @return false after the last command
     * @throws EntryFormatException if the next bytes are not a command, or bytes follow the last command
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

    /** The client session of the command that {@link #next} returned last; 0 if it has none. */
    public long sessionId() {
        return sessionId;
    }

    /** The sequence number of that command within its session. */
    public long number() {
        return number;
    }

    /** The database of the command that {@link #next} returned last. */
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
