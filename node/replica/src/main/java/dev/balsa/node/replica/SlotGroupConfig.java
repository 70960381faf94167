package dev.balsa.node.replica;

import java.util.function.LongSupplier;

/**
 * The limits of a slot group. Immutable.
 *
 * @param databases as in redis.conf
 * @param arenaMaxBytes the address space for keys and values
 * @param entryMaxBytes commands are batched into one entry up to this size (a single command may be larger)
 * @param entryMaxCommands the maximum number of commands in one entry
 * @param commandMaxBytes a larger write is rejected
 * @param entriesInFlightMax the maximum number of entries in flight; 0 to derive it from the round-trip time
 * @param waitingMaxBytes the limit for commands that wait for an entry; further ones are refused as Busy
 * @param blockedClientsMax the maximum number of blocked clients; further ones are rejected
 * @param applyQueueMaxBytes the limit for committed entries that wait for the loop; beyond it the replay blocks
 * @param snapshotLogBytes the minimum log growth before a snapshot compacts the log; read for each entry
 * @param snapshotBytesPerSecondMax the rate limit for snapshots, which protects the log's disk and the cores
 * @param rdbCompression whether strings in snapshots are compressed
 */
public record SlotGroupConfig(
        int databases,
        long arenaMaxBytes,
        int entryMaxBytes,
        int entryMaxCommands,
        int commandMaxBytes,
        int entriesInFlightMax,
        long waitingMaxBytes,
        int blockedClientsMax,
        long applyQueueMaxBytes,
        LongSupplier snapshotLogBytes,
        long snapshotBytesPerSecondMax,
        boolean rdbCompression) {}
