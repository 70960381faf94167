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
 * Assembles commands into one log entry (see {@link EntryHeader} for the layout); reusable for the next entry. Owned by
 * one thread.
 */
public final class EntryWriter {
    /** A buffer larger than this is not kept for the next entry. */
    private static final int KEPT_BYTES = 1 << 20;

    private static final int FIRST_BYTES = 4096;
    private static final int RUNS_MAX = 0xffff;
    private static final int BYTES_MAX = Integer.MAX_VALUE - 64;

    /** The number of low bits in a run's second long that hold its length. */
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
    private ClusterVersion version = ClusterVersion.V1;
    private int slotsVersion;
    private MemoryBudget budget = MemoryBudget.UNLIMITED;
    /** The number of commands that the runs cover. */
    private int sequence;

    /** Starts a new entry. Buffers returned by {@link #finish} are unaffected. */
    public void reset() {
        if (commands.length > KEPT_BYTES) {
            commands = new byte[FIRST_BYTES];
        }
        length = 0;
        count = 0;
        database = 0;
        runCount = 0;
        flags = 0;
        version = ClusterVersion.V1;
        slotsVersion = 0;
        sequence = 0;
    }

    /**
     * Appends a command, preceded by a SELECT if {@code database} changes. The command itself is never a SELECT.
     *
     * @param args in RESP array form or not; the bytes are copied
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

    /** Appends {@code more} commands that are encoded as RESP arrays, as {@link #append(Args, int)} would. */
    public void append(byte[] encoded, int more, int database) {
        if (database != this.database) {
            select(database);
        }
        ensureCapacity(encoded.length);
        System.arraycopy(encoded, 0, commands, length, encoded.length);
        length += encoded.length;
        count += more;
    }

    /** Appends a command of these words and a last argument {@code array[offset, offset + size)}, without a SELECT. */
    public void append(byte[][] words, byte[] array, int offset, int size) {
        header('*', words.length + 1);
        for (byte[] word : words) {
            argument(word, 0, word.length);
        }
        argument(array, offset, size);
        count++;
    }

    /**
     * Assigns a client session and sequence number to the last command.
     *
     * @param sender the session id, not 0
     * @param number at most 47 bits
     */
    public void sequence(long sender, long number) {
        sequence(sender, number, 1);
    }

    /** Assigns consecutive numbers to the last {@code numbered} commands, of which there are fewer than 65,536. */
    public void sequence(long sender, long number, int numbered) {
        flags |= EntryHeader.SENDERS;
        if (sequence < count - numbered) {
            run(0, 0, count - numbered - sequence);
        }
        int last = 2 * runCount - 1;
        boolean follows = last > 0
                && runs[last - 1] == sender
                && (runs[last] >> RUN_BITS) + (runs[last] & RUN_MAX) == number
                && (runs[last] & RUN_MAX) + numbered <= RUN_MAX;
        if (follows) {
            runs[last] += numbered;
        } else {
            run(sender, number, numbered);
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

    /** Marks the entry as one whose blocking commands block. */
    public void waits() {
        flags |= EntryHeader.WAITS;
    }

    /** Marks the entry as containing a part of a long command, or the record that runs one. */
    public void parts() {
        flags |= EntryHeader.PARTS;
    }

    /** Marks the entry as containing the verdict on whether a script may write. */
    public void verdict() {
        flags |= EntryHeader.VERDICT;
    }

    /** Sets the cluster version at which the commands run. The entry raises its group to that version. */
    public void version(ClusterVersion agreed) {
        version = agreed;
    }

    /** Limits the memory of the commands, if the {@link #version} that was set supports that. */
    public void budget(MemoryBudget limits) {
        budget = limits;
        flags |= version.supports(Feature.MEMORY_BUDGET) ? EntryHeader.BUDGET : 0;
    }

    private boolean hasBudget() {
        return (flags & EntryHeader.BUDGET) != 0;
    }

    /** Sets the version of the group's slots under which the commands were accepted; 0 if no slot has ever moved. */
    public void slotsVersion(int version) {
        slotsVersion = version;
        flags = version == 0 ? flags & ~EntryHeader.SLOTS : flags | EntryHeader.SLOTS;
    }

    /** The current size of the entry in bytes, including the header. */
    public int bytes() {
        return EntryHeader.BYTES
                + runCount * EntryHeader.RUN_BYTES
                + length
                + (hasBudget() ? EntryHeader.BUDGET_BYTES : 0);
    }

    /** The current number of commands, excluding inserted SELECTs. */
    public int count() {
        return count;
    }

    /**
     * Returns the entry in a new array that this writer does not touch again. The next call must be {@link #reset}.
     *
     * @param leaderMillis the leader's time
     * @param seed the seed of all randomness in the entry
     */
    public ByteBuffer finish(long leaderMillis, long seed) {
        byte[] entry = new byte[bytes()];
        entry[0] = (byte) (version.isBelow(ClusterVersion.V4) ? EntryHeader.VERSION_IN_FLAGS : version.number());
        entry[EntryHeader.FLAGS_AT] = (byte)
                switch (version) {
                    case V2 -> flags | EntryHeader.VERSION_2;
                    case V3 -> flags | EntryHeader.VERSION_2 | EntryHeader.VERSION_3;
                    default -> flags;
                };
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
        if (hasBudget()) {
            INT.set(entry, at + length, MemoryBudget.units(budget.dataBytes()));
            INT.set(entry, at + length + Integer.BYTES, MemoryBudget.units(budget.heapBytes()));
        }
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
