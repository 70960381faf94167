package dev.balsa.proto.log;

/**
 * The layout of a log entry. All numbers are little endian.
 *
 * <pre>
 *  0  1  the cluster version of the entry, if that is 4 or higher; otherwise 1, and the flags 4 and 64 give it
 *  1  1  flags: 1 = blocking commands in this entry block (without the flag they reply immediately),
 *               2 = a long command, or a part of one: BALSA PART id total offset bytes, BALSA RUN id,
 *               4 = cluster version 2 or 3,
 *               8 = the verdict on whether a long-running script may write: BALSA VERDICT id GO | KILL. It is
 *                   delivered as soon as it is committed, because the running script precedes it in the log.
 *               16 = the group's slots have changed: bytes 28 to 31 are valid,
 *               32 = some commands have client session sequence numbers: runs follow the header,
 *               64 = cluster version 3,
 *               128 = the entry ends with a memory budget (from cluster version 4 on).
 *               A reader that does not know the version or a flag must stop applying the log.
 *  2  2  number of runs of sequence numbers
 *  4  4  CRC32C of everything from byte 8 on
 *  8  8  leader time, milliseconds since 1970, to which the log time advances if it is earlier
 * 16  8  seed of all randomness in this entry
 * 24  4  number of commands, excluding SELECT
 * 28  4  version of the group's slots under which the commands were accepted, 0 = not checked
 * 32     runs, 16 bytes each: the session id; the first sequence number * 65536 + the number of commands.
 *        Runs are contiguous from the first command on. Commands of session 0, or after the last run, have no numbers.
 *        Then the commands as RESP arrays, as in an append-only file.
 *        Each entry begins in database 0; SELECT changes it.
 * -8  8  with flag 128, the two numbers of a {@link MemoryBudget} in MiB
 * </pre>
 */
public final class EntryHeader {
    /** The first byte of an entry whose flags give its cluster version. */
    public static final int VERSION_IN_FLAGS = 1;

    public static final int BYTES = 32;
    public static final int FLAGS_AT = 1;
    /** The flag of entries whose blocking commands block. */
    static final int WAITS = 1;
    /** The flag of entries with parts of a long command, or with the record that runs it. */
    static final int PARTS = 2;
    /** The flag of entries with the verdict on whether a script may write. */
    static final int VERDICT = 8;
    /** The flag of entries at cluster version 2 or 3. */
    static final int VERSION_2 = 4;
    /** The flag of entries that record the slots version under which their commands were accepted. */
    static final int SLOTS = 16;
    /** The flag of entries with commands that have client session sequence numbers. */
    static final int SENDERS = 32;
    /** The flag of entries at cluster version 3. */
    static final int VERSION_3 = 64;
    /** The flag of entries that end with a memory budget. */
    static final int BUDGET = 128;

    static final int BUDGET_BYTES = 8;
    public static final int RUNS_AT = 2;
    public static final int RUN_BYTES = 16;
    public static final int CHECKSUM_AT = 4;
    public static final int CHECKED_FROM = 8;
    public static final int TIME_AT = 8;
    public static final int SEED_AT = 16;
    public static final int COUNT_AT = 24;
    public static final int SLOTS_AT = 28;

    /** The command that changes the database between two commands of an entry. */
    static final byte[] SELECT = {'S', 'E', 'L', 'E', 'C', 'T'};

    private EntryHeader() {}
}
