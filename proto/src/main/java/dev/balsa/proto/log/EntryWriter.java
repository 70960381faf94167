package dev.balsa.proto.log;

import dev.balsa.proto.resp.Args;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Puts commands together to one entry of the log ({@link EntryHeader} says how it is laid out), and is used again for
 * the next. Owned by one thread.
 */
public final class EntryWriter {
    /** A buffer larger than this is not kept for the next entry. */
    private static final int KEPT_BYTES = 1 << 20;
    private static final int FIRST_BYTES = 4096;
    private static final int RUNS_MAX = 0xffff;
    private static final int BYTES_MAX = Integer.MAX_VALUE - 64;

    /** Of the second half of a run's id, so many bits say how long it is. */
    static final int RUN_BITS = 16;
    static final int RUN_MAX = (1 << RUN_BITS) - 1;

    static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final CRC32C checksum = new CRC32C();
    private byte[] commands = new byte[FIRST_BYTES];
    private int length;
    private int count;
    private int database;
    private long[] runs = new long[0];
    private int runCount;
    private int flags;
    private int slotsVersion;
    /** Commands that the runs of numbers reach to. */
    private int sequence;

    /** Begins a new entry. What {@link #finish} returned stays untouched. */
    public void reset() {
        if (commands.length > KEPT_BYTES) {
            commands = new byte[FIRST_BYTES];
        }
        length = 0;
        count = 0;
        database = 0;
        runCount = 0;
        flags = 0;
        slotsVersion = 0;
        sequence = 0;
    }

    /**
     * Appends a command, with a SELECT before it where {@code database} changes. A SELECT itself is never appended.
     *
     * @param args laid out as a RESP array or not; the bytes are copied
     */
    public void append(Args args, int database) {
        if (database != this.database) {
            select(database);
        }
        if (args.isRespArray()) {
            int size = args.end() - args.start();
            ensureCapacity(size);
            System.arraycopy(args.array(), args.start(), commands, length, size);
            length += size;
        } else {
            header('*', args.count());
            for (int i = 0; i < args.count(); i++) {
                argument(args.array(), args.offset(i), args.length(i));
            }
        }
        count++;
    }

    /**
     * Appends a command of these words and a last argument {@code array[offset, offset + size)}, where no SELECT was
     * needed.
     */
    public void append(byte[][] words, byte[] array, int offset, int size) {
        header('*', words.length + 1);
        for (byte[] word : words) {
            argument(word, 0, word.length);
        }
        argument(array, offset, size);
        count++;
    }

    /**
     * Says that the last command is one that its sender has given a number.
     *
     * @param sender not 0
     * @param number of 47 bits
     */
    public void sequence(long sender, long number) {
        flags |= EntryHeader.SENDERS;
        if (sequence < count - 1) {
            run(0, 0, count - 1 - sequence);
        }
        int last = 2 * runCount - 1;
        boolean follows = last > 0 && runs[last - 1] == sender
                && (runs[last] >> RUN_BITS) + (runs[last] & RUN_MAX) == number
                && (runs[last] & RUN_MAX) < RUN_MAX;
        if (follows) {
            runs[last]++;
        } else {
            run(sender, number, 1);
        }
        sequence = count;
    }

    private void run(long sender, long first, int length) {
        for (int left = length; left > 0; left -= RUN_MAX) {
            if (runCount == RUNS_MAX) {
                throw new IllegalStateException("more than " + RUNS_MAX + " runs of numbers in an entry");
            }
            if (runs.length < 2 * runCount + 2) {
                runs = Arrays.copyOf(runs, Math.max(16, runs.length * 2));
            }
            runs[2 * runCount] = sender;
            runs[2 * runCount + 1] = first << RUN_BITS | Math.min(left, RUN_MAX);
            runCount++;
        }
    }

    /** Says of the entry that blocking commands in it wait. */
    public void waits() {
        flags |= EntryHeader.WAITS;
    }

    /** Says of the entry that a part of a long command is in it, or the word to run one. */
    public void parts() {
        flags |= EntryHeader.PARTS;
    }

    /** Says of the entry that it tells whether a script may write. */
    public void verdict() {
        flags |= EntryHeader.VERDICT;
    }

    /** Says of the entry that commands have the effects of Redis 7.2 throughout. */
    public void as72() {
        flags |= EntryHeader.AS_7_2;
    }

    /** Marks the entry as one of a group at cluster level 3. */
    public void level3() {
        flags |= EntryHeader.LEVEL_3;
    }

    /** Says under which version of the group's slots the commands were taken; 0: nothing has ever moved. */
    public void slotsVersion(int version) {
        slotsVersion = version;
        flags = version == 0 ? flags & ~EntryHeader.SLOTS : flags | EntryHeader.SLOTS;
    }

    /** How many bytes the entry has by now, the header included. */
    public int bytes() {
        return EntryHeader.BYTES + runCount * EntryHeader.RUN_BYTES + length;
    }

    /** How many commands the entry has by now, inserted SELECTs not counted. */
    public int count() {
        return count;
    }

    /**
     * The entry, in an array of its own that this writer does not touch again. The next call is {@link #reset}.
     *
     * @param leaderMillis the leader's time
     * @param seed of all chance in the entry
     */
    public ByteBuffer finish(long leaderMillis, long seed) {
        byte[] entry = new byte[bytes()];
        entry[0] = EntryHeader.VERSION;
        entry[EntryHeader.FLAGS_AT] = (byte) flags;
        SHORT.set(entry, EntryHeader.RUNS_AT, (short) runCount);
        LONG.set(entry, EntryHeader.TIME_AT, leaderMillis);
        LONG.set(entry, EntryHeader.SEED_AT, seed);
        INT.set(entry, EntryHeader.COUNT_AT, count);
        INT.set(entry, EntryHeader.SLOTS_AT, slotsVersion);
        int at = EntryHeader.BYTES;
        for (int i = 0; i < 2 * runCount; i++) {
            LONG.set(entry, at, runs[i]);
            at += Long.BYTES;
        }
        System.arraycopy(commands, 0, entry, at, length);
        checksum.reset();
        checksum.update(entry, EntryHeader.CHECKED_FROM, entry.length - EntryHeader.CHECKED_FROM);
        INT.set(entry, EntryHeader.CHECKSUM_AT, (int) checksum.getValue());
        return ByteBuffer.wrap(entry);
    }

    private void select(int wanted) {
        byte[] digits = Integer.toString(wanted).getBytes(StandardCharsets.US_ASCII);
        header('*', 2);
        argument(EntryHeader.SELECT, 0, EntryHeader.SELECT.length);
        argument(digits, 0, digits.length);
        database = wanted;
    }

    private void argument(byte[] array, int offset, int size) {
        header('$', size);
        ensureCapacity(size + 2L);
        System.arraycopy(array, offset, commands, length, size);
        length += size;
        commands[length++] = '\r';
        commands[length++] = '\n';
    }

    private void header(char type, int number) {
        ensureCapacity(16);
        commands[length++] = (byte) type;
        int divisor = 1;
        while (number / divisor >= 10) {
            divisor *= 10;
        }
        for (; divisor > 0; divisor /= 10) {
            commands[length++] = (byte) ('0' + number / divisor % 10);
        }
        commands[length++] = '\r';
        commands[length++] = '\n';
    }

    private void ensureCapacity(long more) {
        long least = length + more;
        if (least > commands.length) {
            if (least > BYTES_MAX) {
                throw new IllegalStateException("an entry of " + least + " bytes");
            }
            commands = Arrays.copyOf(commands, (int) Math.min(BYTES_MAX, Math.max(least, commands.length * 2L)));
        }
    }
}
