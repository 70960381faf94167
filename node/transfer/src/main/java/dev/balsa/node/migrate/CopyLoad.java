package dev.balsa.node.migrate;

import static dev.balsa.node.command.pieces.KeyPieces.word;

import dev.balsa.node.aof.DumpSlices;
import dev.balsa.node.aof.RedisData;
import dev.balsa.node.command.pieces.KeyPieces;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.engine.rdb.RdbException;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Loads a source's full copy, of any size, into the target, key by key. Expired keys are included, because the source
 * may have extended their TTL since. The copy is read twice, so that an unusable one changes nothing. Used by one
 * thread.
 */
final class CopyLoad implements AutoCloseable {
    /** Redis Stack saves this data even without indexes or triggers. {@link IndexCopy} copies indexes. */
    private static final Pattern SEARCH_DATA =
            Pattern.compile(".*auxiliary data of module (ft_index0|scdtype00|GearsType|Vk-Search).*");

    private static final int REPORT_KEYS = 1 << 18;

    private final Path file;
    private final Consumer<String> out;
    private long all;
    private int highestDatabase;
    private int selected;
    private boolean functionsAreThere;
    private long place;
    private long keys;
    private Progress progress = new Progress();

    /**
     * @param file the copy, which is deleted on close
     * @param functions whether its functions are loaded
     */
    CopyLoad(Path file, boolean functions, Consumer<String> out) {
        this.file = file;
        this.out = out;
        functionsAreThere = !functions;
    }

    /** @throws UserError if the copy cannot be loaded into this number of databases */
    void check(int databases) throws IOException {
        try {
            DumpSlices.read(file, new CopyListener(), view -> {
                for (int i = 0; i < view.databases(); i++) {
                    all += view.size(i);
                    highestDatabase = view.size(i) > 0 ? Math.max(highestDatabase, i) : highestDatabase;
                }
            });
        } catch (RdbException e) {
            throw new UserError("cannot load the copy of the source; the target is unchanged: " + e.getMessage());
        }
        requireDatabase(highestDatabase, databases);
    }

    static void requireDatabase(int index, int databases) {
        if (index >= databases) {
            throw new UserError("the source has keys in database " + index + ", but the target has only " + databases
                    + " databases: set 'databases " + (index + 1) + "' in the configuration");
        }
    }

    /**
     * @param from the target's current offset
     * @return the target's new offset, after the last command
     */
    long run(MigrationTarget target, String id, long from) throws IOException {
        place = from;
        progress = new Progress();
        try (Spread spread = new Spread(target, id, from)) {
            DumpSlices.read(file, RedisData.Listener.NONE, view -> take(view, spread));
            // The stream from a replica continues in this database, without an initial SELECT.
            spread.add(++place, selected);
            spread.send();
            target.awaitApplied();
        }
        out.accept("copy       all " + all + " keys are loaded");
        return place;
    }

    private void take(Snapshot view, Spread spread) throws IOException {
        if (!functionsAreThere) {
            functionsAreThere = true;
            for (byte[] code : view.libraries().values()) {
                spread.addToAll(++place, 0, word("FUNCTION"), word("LOAD"), word("REPLACE"), code);
            }
        }
        try {
            view.forEach((database, entry) -> {
                try {
                    take(database, entry, spread);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                if (++keys % REPORT_KEYS == 0) {
                    out.accept("copy       " + progress.of(keys, all, "keys"));
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void take(int database, EntryView entry, Spread spread) throws IOException {
        byte[] key = entry.key();
        byte[] deadline = word(Long.toString(entry.expireAtMillis()));
        if (KeyPieces.isSmall(entry)) {
            add(
                    spread,
                    database,
                    key,
                    word("RESTORE"),
                    key,
                    deadline,
                    DumpPayload.dumpWhole(entry),
                    word("ABSTTL"),
                    word("REPLACE"));
            return;
        }
        KeyPieces.make(entry, key, (commands, _) -> {
            for (byte[][] command : commands) {
                add(spread, database, key, command);
            }
        });
        if (entry.expireAtMillis() != 0) {
            add(spread, database, key, word("PEXPIREAT"), key, deadline);
        }
    }

    private void add(Spread spread, int database, byte[] key, byte[]... command) throws IOException {
        spread.add(++place, database, key, command);
        if (spread.isLarge()) {
            spread.send();
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(file);
    }

    private final class CopyListener implements RedisData.Listener {
        @Override
        public void field(String name, byte[] value) {
            if (name.equals("repl-stream-db")) {
                selected = Integer.parseInt(new String(value, StandardCharsets.US_ASCII));
            }
        }

        @Override
        public void odd(String line) {
            if (line.contains("module") && !SEARCH_DATA.matcher(line).matches()) {
                throw new UserError("the source has module data, which cannot be migrated: " + line);
            }
            out.accept("copy       " + line);
        }
    }
}
