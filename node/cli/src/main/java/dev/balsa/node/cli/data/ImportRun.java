package dev.balsa.node.cli.data;

import static dev.balsa.node.command.pieces.KeyPieces.word;

import dev.balsa.node.aof.Staging;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.command.pieces.KeyPieces;
import dev.balsa.node.engine.EntryView;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.search.Letters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Imports all staged keys into a running server or cluster. Single use, by one thread. */
final class ImportRun {
    /** The number of small keys that are pipelined, to hide the round-trip time. */
    private static final int TOGETHER = 512;

    private static final int TOGETHER_BYTES = 2 << 20;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final Pattern LIBRARY_EXISTS = Pattern.compile("ERR Library ('.*') already exists");

    private final Staging staging;
    private final ImportLink link;
    private final Manner manner;
    private final Consumer<String> out;
    private final List<Small> together = new ArrayList<>();
    private final FieldExpiryShift fields;
    private final long total;
    private long togetherBytes;
    private int database;
    private long restored;
    private long existed;
    private long expired;
    private long reportedNanos = System.nanoTime();

    /**
     * @param replace whether existing keys and function libraries are overwritten
     * @param laterMillis the amount by which expiry times are postponed
     */
    record Manner(boolean replace, long laterMillis) {}

    /** A key that fits in one RESTORE command. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Small(byte[] key, byte[] deadline, byte[] payload) {}

    ImportRun(Staging staging, ImportLink link, Manner manner, Consumer<String> out) {
        this.staging = staging;
        this.link = link;
        this.manner = manner;
        this.out = out;
        fields = new FieldExpiryShift(manner.laterMillis);
        total = staging.keys();
    }

    /** The command fails if the target has another index of that name, unless an earlier attempt has created it. */
    private static RespReply define(RespClient client, List<String> command, boolean repeated) throws IOException {
        client.send(command.stream().map(Letters::bytes).toArray(byte[][]::new));
        RespReply reply = client.receive();
        return repeated && reply instanceof RespReply.Error(String line) && line.endsWith("already exists")
                ? reply
                : ImportLink.good(reply);
    }

    private RespReply load(RespClient client, byte[] code) throws IOException {
        if (manner.replace) {
            client.send(word("FUNCTION"), word("LOAD"), word("REPLACE"), code);
        } else {
            client.send(word("FUNCTION"), word("LOAD"), code);
        }
        RespReply reply = client.receive();
        Matcher exists = LIBRARY_EXISTS.matcher(reply instanceof RespReply.Error(String line) ? line : "");
        if (exists.matches()) {
            out.accept("kept the existing function library " + exists.group(1) + "; --replace overwrites it");
            return reply;
        }
        return ImportLink.good(reply);
    }

    void run() throws IOException {
        checkDatabases();
        for (byte[] code : staging.libraries()) {
            link.run((client, _) -> load(client, code));
        }
        for (List<String> command : staging.catalog().commands()) {
            link.run((client, repeated) -> define(client, command, repeated));
        }
        try (fields) {
            staging.forEach(this::copy);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        sendTogether();
        out.accept("imported " + restored + " of " + total + " keys"
                + (existed > 0 ? ", " + existed + " already existed" : "")
                + (expired > 0 ? ", " + expired + " had expired" : ""));
    }

    String progress() {
        return done() + " are done";
    }

    private String done() {
        return (restored + existed + expired) + " of " + total + " keys";
    }

    /** Checks that all needed databases exist, before anything is changed. */
    private void checkDatabases() throws IOException {
        int highest = staging.highestDatabase();
        try {
            link.select(highest);
        } catch (UserError e) {
            throw !"ERR DB index is out of range".equals(e.getMessage())
                    ? e
                    : new UserError(
                            "there are keys in database " + highest + ", which the server does not have: start it"
                                    + " with 'databases " + (highest + 1) + "'. Nothing was imported");
        }
        link.select(0);
    }

    private void copy(int index, EntryView entry) {
        try {
            if (index != database) {
                sendTogether();
                link.select(index);
                database = index;
            }
            byte[] key = entry.key();
            long deadline = entry.expireAtMillis();
            byte[] later = word(Long.toString(deadline == 0 ? 0 : deadline + manner.laterMillis));
            if (deadline != 0 && deadline + manner.laterMillis <= System.currentTimeMillis()) {
                // RESTORE with REPLACE would delete a newer key of this name.
                expired++;
            } else if (KeyPieces.isSmall(entry)) {
                byte[] payload = fields.payload(entry);
                together.add(new Small(key, later, payload));
                togetherBytes += payload.length;
                if (together.size() == TOGETHER || togetherBytes >= TOGETHER_BYTES) {
                    sendTogether();
                }
            } else {
                sendTogether();
                count(new LargeKeyImport(link, entry, key, later, fields, manner.replace).run());
            }
            if (System.nanoTime() - reportedNanos > PROGRESS_NANOS) {
                reportedNanos = System.nanoTime();
                out.accept("  " + done());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void count(boolean brought) {
        if (brought) {
            restored++;
        } else {
            existed++;
        }
    }

    private void sendTogether() throws IOException {
        for (boolean brought : link.run(this::restore)) {
            count(brought);
        }
        together.clear();
        togetherBytes = 0;
    }

    /** Returns for each key whether it was imported; false means that it already existed. */
    private boolean[] restore(RespClient client, boolean repeated) throws IOException {
        for (Small small : together) {
            if (manner.replace) {
                client.send(word("RESTORE"), small.key, small.deadline, small.payload, word("ABSTTL"), word("REPLACE"));
            } else {
                client.send(word("RESTORE"), small.key, small.deadline, small.payload, word("ABSTTL"));
            }
        }
        List<RespReply> replies = new ArrayList<>();
        for (int i = 0; i < together.size(); i++) {
            replies.add(client.receive());
        }
        boolean[] brought = new boolean[together.size()];
        for (int i = 0; i < brought.length; i++) {
            if (replies.get(i) instanceof RespReply.Error(String line) && line.startsWith("BUSYKEY")) {
                // An earlier attempt may have written this key before the connection broke.
                brought[i] = repeated && isSame(client, together.get(i));
            } else {
                ImportLink.good(replies.get(i));
                brought[i] = true;
            }
        }
        return brought;
    }

    private static boolean isSame(RespClient client, Small small) throws IOException {
        client.send(word("DUMP"), small.key);
        return client.receive() instanceof RespReply.Bulk(byte[] bytes) && Arrays.equals(bytes, small.payload);
    }
}
