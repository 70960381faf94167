package dev.balsa.node.tier;

import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksObject;

/** The configuration of RocksDB for the disk tier. It owns native objects, which must outlive the database. */
final class RocksOptions implements AutoCloseable {
    private static final long MIB = 1 << 20;
    private static final int WRITE_BUFFERS = 3;

    /** malloc maps larger blocks again for each write buffer, and the page faults cost more than the writes. */
    private static final long ARENA_BLOCK_BYTES = 64 << 10;

    /** One read of this size costs about as much as one of 4 KiB, and the index is half as large. */
    private static final long BLOCK_BYTES = 8 << 10;

    /** Larger records go to blob files, which compactions do not rewrite each time. */
    private static final long BLOB_MIN_BYTES = 64 << 10;

    /** Flushes and compactions share the disk with the Raft log. */
    private static final long BYTES_PER_SECOND = 400 * MIB;

    private final LRUCache cache;
    private final BloomFilter filter = new BloomFilter(10);
    private final RateLimiter limiter = new RateLimiter(BYTES_PER_SECOND);
    private final Options options = new Options();

    /** @param bufferBytes half of it is for the write buffers, and half for the cache */
    RocksOptions(long bufferBytes) {
        // The cache is for indexes and filters. Hot values are in the engine's memory.
        cache = new LRUCache(bufferBytes / 2, -1, false, 0.9);
        long writeBufferBytes = Math.clamp(bufferBytes / 2 / WRITE_BUFFERS, MIB, 128 * MIB);
        options.setCreateIfMissing(true)
                .setTableFormatConfig(tables())
                .setOptimizeFiltersForHits(true)
                .setWriteBufferSize(writeBufferBytes)
                .setMaxWriteBufferNumber(WRITE_BUFFERS)
                .setArenaBlockSize(ARENA_BLOCK_BYTES)
                .setTargetFileSizeBase(Math.max(8 * MIB, 2 * writeBufferBytes))
                .setMaxBytesForLevelBase(16 * writeBufferBytes)
                .setLevelCompactionDynamicLevelBytes(true)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setEnableBlobFiles(true)
                .setMinBlobSize(BLOB_MIN_BYTES)
                .setBlobFileSize(4 * writeBufferBytes)
                .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
                .setEnableBlobGarbageCollection(true)
                .setMaxBackgroundJobs(Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 2, 6))
                .setRateLimiter(limiter)
                .setMaxOpenFiles(1024)
                .setAvoidFlushDuringShutdown(true)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setMaxLogFileSize(4 * MIB)
                .setKeepLogFileNum(2)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL);
    }

    private BlockBasedTableConfig tables() {
        return new BlockBasedTableConfig()
                .setBlockSize(BLOCK_BYTES)
                .setBlockCache(cache)
                .setFilterPolicy(filter)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setIndexBlockRestartInterval(8)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinTopLevelIndexAndFilter(true);
    }

    /** The page cache would hold a second copy of the values, outside {@code maxmemory}. */
    Options withDirectIo(boolean enabled) {
        return options.setUseDirectReads(enabled).setUseDirectIoForFlushAndCompaction(enabled);
    }

    @Override
    public void close() {
        List.of(options, limiter, filter, cache).forEach(RocksObject::close);
    }
}
