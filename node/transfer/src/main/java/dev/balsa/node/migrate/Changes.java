package dev.balsa.node.migrate;

import dev.balsa.node.command.server.SourceCommands;
import dev.balsa.node.source.Spool;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;

/**
 * Parses a source's replication stream and applies it to the target. The commands between MULTI and EXEC are sent
 * together. Used by one thread.
 */
final class Changes implements AutoCloseable {
    private static final int FIRST_BYTES = 256 << 10;
    private static final int WAIT_MILLIS = 100;
    private static final RespLimits ANY_SIZE = RespLimits.DEFAULT.withBulkMaxBytes(Integer.MAX_VALUE - 64);

    private final Spool spool;
    private final MigrationTarget target;
    private final SourceMaster master;
    private final Spread spread;
    private final RespDecoder decoder = new RespDecoder(ANY_SIZE);
    private final Args args = new Args();
    private byte[] bytes = new byte[FIRST_BYTES];
    private int filled;
    private long offset;
    private int database;
    private boolean whole;

    /**
     * @param at the target's position in the stream
     * @param master the source of the stream
     */
    Changes(Spool spool, MigrationTarget target, MigrationTarget.Position at, SourceMaster master) throws IOException {
        this.spool = spool;
        this.target = target;
        this.master = master;
        spread = new Spread(target, at.id(), at.offset());
        offset = at.offset();
        database = at.database();
    }

    /** Returns the offset up to which the stream has been parsed. */
    long offset() {
        return offset;
    }

    /**
     * Processes the available data, or waits briefly for more.
     *
     * @throws IOException when the link has broken and all received data has been processed
     */
    void take() throws IOException, InterruptedException {
        if (filled == bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(Integer.MAX_VALUE - 64, 2L * bytes.length));
        }
        int come = spool.read(offset + filled, bytes, filled, WAIT_MILLIS);
        if (come == 0) {
            target.awaitApplied();
        }
        filled += come;
        int at = 0;
        int length = decoder.decode(bytes, at, filled, args);
        while (length > 0) {
            at += length;
            offset += length;
            command();
            if (spread.isLarge() && !whole) {
                spread.send();
            }
            length = at == filled ? 0 : decoder.decode(bytes, at, filled, args);
        }
        if (length < 0) {
            throw new UserError("the source sent invalid RESP at offset " + offset + ": " + decoder.error());
        }
        System.arraycopy(bytes, at, bytes, 0, filled - at);
        filled -= at;
        if (!whole) {
            spread.send();
        }
    }

    private void command() throws IOException {
        String word = args.count() == 0 ? "" : args.text(0).toUpperCase(Locale.ROOT);
        switch (word) {
            case "SELECT" -> {
                database = Integer.parseInt(args.text(1));
                spread.add(offset, database);
            }
            case "MULTI", "EXEC" -> {
                whole = word.equals("MULTI");
                spread.add(offset, database);
            }
            // Heartbeats and Pub/Sub messages change no data.
            case "", "PING", "REPLCONF", "PUBLISH", "SPUBLISH" -> spread.add(offset, database);
            // The definitions of search indexes are copied at the cutover.
            case String name when name.startsWith("FT.") && !name.startsWith("FT.SUG") -> spread.add(offset, database);
            default -> {
                Args command = OldForms.normalize(word, args, () -> spool.arrivalMillis(offset));
                if (master.isAlone()) {
                    spread.add(offset, database, command);
                } else {
                    ofCluster(word, command);
                }
            }
        }
    }

    /** On a cluster master these commands apply to its own slots only, and must not affect those of other masters. */
    private void ofCluster(String word, Args command) throws IOException {
        switch (word) {
            case "FLUSHALL", "FLUSHDB" ->
                spread.addToAll(
                        offset,
                        database,
                        MigrationTarget.word(SourceCommands.EMPTY),
                        MigrationTarget.word(word),
                        MigrationTarget.word(master.slots()));
            case "FUNCTION" -> {
                if (master.suppliesFunctions()) {
                    spread.add(offset, database, command);
                } else {
                    spread.add(offset, database);
                }
            }
            // A key is being migrated from another master.
            case "RESTORE-ASKING" -> throw new SourceMasters.SlotsMovedException();
            default -> spread.add(offset, database, command);
        }
    }

    @Override
    public void close() {
        spread.close();
    }
}
