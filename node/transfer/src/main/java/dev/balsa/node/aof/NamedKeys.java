package dev.balsa.node.aof;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.value.Xxh3;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The set of keys that the commands in append-only files name, stored as 8-byte hashes. False positives are possible,
 * false negatives are not. Owned by one thread.
 */
final class NamedKeys {
    private static final Set<String> ANY_KEY = Set.of("flushall", "flushdb", "swapdb");

    private long[] hashes = new long[1 << 12];
    private int count;

    /** Collects the keys. Returns null if a command may affect keys that it does not name. */
    static @Nullable NamedKeys in(List<Path> files) throws IOException {
        NamedKeys named = new NamedKeys();
        Args command = new Args();
        for (Path file : files) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                AofReader in = new AofReader(file, channel, 0);
                while (in.next(command)) {
                    Command known = Commands.TABLE.find(command);
                    if (known == null
                            || ANY_KEY.contains(known.spec().name())
                            || SlotsEmptied.of(command) != null
                            || known.runsScript()
                            || known.spec().name().equals("sort") && command.count() > 4) {
                        return null;
                    }
                    MemorySegment bytes = MemorySegment.ofArray(command.array());
                    int keys = SpecTable.keys(
                            known.spec(),
                            command,
                            key -> named.add(hash(bytes, command.offset(key), command.length(key))));
                    if (keys < 0) {
                        return null;
                    }
                }
            }
        }
        named.tidy();
        return named;
    }

    private static long hash(MemorySegment memory, long offset, int length) {
        return Xxh3.hash(memory, offset, length);
    }

    private void add(long hash) {
        if (count == hashes.length) {
            tidy();
            if (count > hashes.length / 2) {
                hashes = Arrays.copyOf(hashes, hashes.length * 2);
            }
        }
        hashes[count++] = hash;
    }

    /** Sorts the hashes and removes duplicates. */
    private void tidy() {
        Arrays.sort(hashes, 0, count);
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (i == 0 || hashes[i] != hashes[i - 1]) {
                hashes[kept++] = hashes[i];
            }
        }
        count = kept;
    }

    boolean has(MemorySegment memory, long offset, int length) {
        return Arrays.binarySearch(hashes, 0, count, hash(memory, offset, length)) >= 0;
    }
}
