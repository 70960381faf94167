package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The files of a local node's disk tier. Immutable.
 *
 * @param directory the node's {@code tier-dir}
 */
public record TierFiles(Path directory) {
    /** RocksDB has a checksum for each block of 8 KiB, so this damages about every eighth block. */
    private static final int DAMAGE_INTERVAL_BYTES = 64 << 10;

    private static final int DAMAGE_BYTES = 16;

    /** A way to damage a file. */
    public enum Damage {
        OVERWRITTEN,
        TRUNCATED
    }

    /** Returns the files in which RocksDB keeps the records. */
    public List<Path> tables() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("balsa-tier"))) {
            return files.filter(file -> file.toString().endsWith(".sst"))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException notOpened) {
            return List.of();
        }
    }

    /** Damages all {@link #tables} while the node runs, and returns their number. */
    public int damage(Damage how, Random random) throws IOException {
        int damaged = 0;
        for (Path table : tables()) {
            try (FileChannel file = FileChannel.open(table, StandardOpenOption.WRITE)) {
                if (file.size() > 0) {
                    damage(file, how, random);
                    damaged++;
                }
            } catch (NoSuchFileException compacted) {
                // A compaction has replaced the file.
            }
        }
        return damaged;
    }

    private static void damage(FileChannel file, Damage how, Random random) throws IOException {
        long size = file.size();
        switch (how) {
            case TRUNCATED -> file.truncate(random.nextLong(size / 2 + 1));
            case OVERWRITTEN -> {
                byte[] noise = new byte[DAMAGE_BYTES];
                for (long at = random.nextLong(Math.min(size, DAMAGE_INTERVAL_BYTES));
                        at < size;
                        at += DAMAGE_INTERVAL_BYTES) {
                    random.nextBytes(noise);
                    file.write(ByteBuffer.wrap(noise), at);
                }
            }
        }
        // The node reads past the page cache.
        file.force(false);
    }
}
