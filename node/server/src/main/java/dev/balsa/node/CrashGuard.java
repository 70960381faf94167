package dev.balsa.node;

import dev.balsa.node.replica.CommandGuard;
import dev.balsa.proto.log.EntryHeader;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 * A full heap or the kernel can end the process without running any of its code. During the replay of the log, the
 * position of the running command is therefore kept in a memory-mapped file, which the next start reports:
 *
 *     index of the entry (8) | number of the command (4) | length of its name (1) | name
 *
 * Later entries are not recorded, because a store to a mapped page can wait for the disk.
 */

/** Names the command at which a replica ends, and skips the commands in {@code skip-commands}. Owned by its loop. */
final class CrashGuard implements CommandGuard {
    private static final Logger LOG = LoggerFactory.getLogger(CrashGuard.class);
    private static final int NUMBER_AT = 8;
    private static final int NAME_AT = 13;
    private static final int FILE_BYTES = 64;

    private final String group;
    private final Set<String> skipped;
    private final long startMillis = System.currentTimeMillis();
    /** Null after the replay. */
    private @Nullable ByteBuffer marker;

    private @Nullable Args running;
    private long index;
    private int number;
    private boolean quarantined;

    /** @param directory the group's, which does not exist at its first start */
    CrashGuard(String group, Path directory, Set<String> skipped) {
        this.group = group;
        this.skipped = skipped;
        if (Files.isDirectory(directory)) {
            try (FileChannel file = FileChannel.open(
                    directory.resolve("replaying"),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE)) {
                ByteBuffer earlier = ByteBuffer.allocate(FILE_BYTES);
                int _ = file.read(earlier, 0);
                report(earlier);
                // Allocates the block, so that a full disk cannot fault a store.
                int _ = file.write(ByteBuffer.allocate(FILE_BYTES), 0);
                marker = file.map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES);
            } catch (IOException | UnsupportedOperationException e) {
                LOG.info("group {}: a crash during the replay will not be traced: {}", group, e.toString());
            }
        }
    }

    /** Parses the value of {@code skip-commands}. */
    static Set<String> positions(String directive) {
        Set<String> all = Pattern.compile(",")
                .splitAsStream(directive)
                .filter(one -> !one.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
        if (!all.stream().allMatch(one -> one.matches("g(0|[1-9][0-9]*)(:[1-9][0-9]*){2}"))) {
            throw new ConfigFile.ConfigException("skip-commands must list positions from the log, separated by commas,"
                    + " such as g0:1234:1, not '" + directive + "'");
        }
        return all;
    }

    private void report(ByteBuffer earlier) {
        if (earlier.getLong(0) != 0) {
            byte[] name = new byte[Math.clamp(earlier.get(NAME_AT - 1), 0, FILE_BYTES - NAME_AT)];
            earlier.get(NAME_AT, name);
            warn(
                    "the previous run ended",
                    earlier.getLong(0),
                    earlier.getInt(NUMBER_AT),
                    new String(name, StandardCharsets.US_ASCII));
        }
    }

    private void warn(String event, long entry, int command, String name) {
        LOG.warn(
                "group {}: {} in command {} ({}) of log entry {}. If this repeats, see 'Crash loop' in the runbook;"
                        + " the position is {}",
                group,
                event,
                command,
                name,
                entry,
                position(entry, command));
    }

    @Override
    public String position() {
        return position(index, number);
    }

    private String position(long entry, int command) {
        return group + ":" + entry + ":" + command;
    }

    @Override
    public void beginEntry(long entry, ByteBuffer data) {
        index = entry;
        number = 0;
        quarantined = false;
        // An entry that ends each run is soon older than the start, even if its leader's clock was ahead.
        if (marker != null
                && data.duplicate().order(ByteOrder.LITTLE_ENDIAN).getLong(data.position() + EntryHeader.TIME_AT)
                        > startMillis) {
            marker = null;
        }
    }

    @Override
    public boolean isQuarantined(Args args) {
        running = args;
        number++;
        if (marker != null) {
            int length = Math.min(args.length(0), FILE_BYTES - NAME_AT);
            marker.putLong(0, index)
                    .putInt(NUMBER_AT, number)
                    .put(NAME_AT - 1, (byte) length)
                    .put(NAME_AT, args.array(), args.offset(0), length);
        }
        if (skipped.isEmpty() || !skipped.contains(position())) {
            return false;
        }
        LOG.warn("group {}: skipped {} at {}, as skip-commands requires", group, args.text(0), position());
        quarantined = true;
        return true;
    }

    @Override
    public boolean endEntry() {
        running = null;
        if (marker != null) {
            marker.putLong(0, 0);
        }
        return quarantined;
    }

    @Override
    public void failed() {
        if (running != null && running.count() > 0) {
            warn("the replica failed", index, number, running.text(0));
        }
    }
}
