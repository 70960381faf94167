package dev.balsa.proto.log;

/**
 * Layout of an entry of the log. All numbers little endian.
 *
 * <pre>
 *  0  1  format version (1)
 *  1  1  flags: 1 = blocking commands of this entry wait (before there was that, they answered at once),
 *               2 = a long command, or a part of one: BALSA PART id total offset bytes, BALSA RUN id,
 *               4 = commands have the effects that they have in Redis 7.2, also where the first version differed,
 *               8 = whether a script that runs for long may write: BALSA VERDICT id GO | KILL. Heard as soon as it is
 *                   committed, for the script stands before it.
 *               16 = the group's slots have changed: bytes 28 to 31 count,
 *               32 = senders have numbered commands of this entry: there are runs,
 *               64 = the group is at level 3 from this entry on: it has the commands of Redis 8.8 and Valkey 9.1.
 *               Whoever does not know a flag must not go on with the log.
 *  2  2  count of runs of numbered commands
 *  4  4  CRC32C of everything from byte 8 on
 *  8  8  leader time, milliseconds since 1970, never lower than that of the entry before
 * 16  8  seed of all chance in this entry
 * 24  4  count of commands, SELECT not counted
 * 28  4  version of the group's slots under which the commands were taken, 0 = they were not looked at
 * 32     runs, 16 bytes each: the sender; the number of the run's first command * 65536 + how many commands it has.
 *        They follow each other from the first command on. Sender 0, and what is behind the last run: no numbers.
 *        Then the commands as RESP arrays, as an appendonly file holds them.
 *        Each entry begins in database 0; SELECT changes it.
 * </pre>
 */
public final class EntryHeader {
    public static final int VERSION = 1;
    public static final int BYTES = 32;
    public static final int FLAGS_AT = 1;
    /** The flag of entries whose blocking commands wait. */
    static final int WAITS = 1;
    /** The flag of entries with parts of a long command, or with the word to run it. */
    static final int PARTS = 2;
    /** The flag of entries that say whether a script may write. */
    static final int VERDICT = 8;
    /** The flag of entries whose commands have the effects of Redis 7.2 throughout. */
    static final int AS_7_2 = 4;
    /** The flag of entries that say under which slots their commands were taken. */
    static final int SLOTS = 16;
    /** The flag of entries with commands that their senders have numbered. */
    static final int SENDERS = 32;
    /** The flag of entries of a group that is at cluster level 3. */
    static final int LEVEL_3 = 64;

    /** All flags that this program knows. */
    static final int KNOWN = WAITS | PARTS | VERDICT | AS_7_2 | SLOTS | SENDERS | LEVEL_3;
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
