package dev.balsa.node.migrate;

import static dev.balsa.node.command.pieces.KeyPieces.word;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.engine.value.Xxh3;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/*
 *     pass 1     all keys                        SCAN, DUMP, PTTL  -->  RESTORE
 *     pass 2     the keys that have changed since
 *     ...        until a whole pass finds no change, which means that the writers have stopped
 */

/**
 * Copies a source that does not allow PSYNC, in repeated passes until it stops changing. The target may have any number
 * of groups. Single use, by one thread.
 */
public final class ScanCopy {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final String KEYS_AT_ONCE = "500";
    private static final int PASSES = 127;
    private static final int REPORTED_KEYS = 100_000;

    private final SourceAddress source;
    private final ConnectOptions access;
    private final IndexCopy search;
    private final MigrationTarget target;
    private final boolean replace;
    private final Consumer<String> out;
    private final SeenKeys seen = new SeenKeys();
    private final SeriesCopy series;
    private long keys;
    private long changedKeys;
    private byte[] functions = {};

    /** @param replace whether the target's existing data may be deleted */
    public ScanCopy(
            SourceAddress source,
            ConnectOptions access,
            IndexCopy search,
            MigrationTarget target,
            boolean replace,
            Consumer<String> out) {
        this.source = source;
        this.access = access;
        this.search = search;
        this.target = target;
        this.replace = replace;
        this.out = out;
        series = new SeriesCopy(source, target, out);
    }

    /** Returns when the target matches the source and the source has not changed for a whole pass. */
    public void run() throws IOException, InterruptedException {
        if (target.isFollowing()) {
            throw new UserError(target + " has another migration in progress: stop it with 'balsa migrate abort'");
        }
        if (!replace) {
            target.requireEmpty();
        }
        new Preflight(source, access, search, target, out).run(true, true);
        if (replace) {
            target.ask("FLUSHALL");
        }
        List<RespClient> masters = new ArrayList<>();
        try (SourceMasters all = new SourceMasters(source, access)) {
            for (SourceMaster master : all.ask()) {
                masters.add(master.address().open(access, TIMEOUT_MILLIS));
            }
            copy(masters);
            search.run(target, out);
        } finally {
            masters.forEach(RespClient::close);
        }
    }

    private void copy(List<RespClient> masters) throws IOException {
        for (int number = 1; ; number++) {
            // Pass numbers wrap around. A key that was last seen that long ago has already been deleted from the
            // target.
            int pass = (number - 1) % PASSES + 1;
            long changed = copyFunctions(masters.getFirst());
            keys = 0;
            for (RespClient master : masters) {
                changed += pass(master, pass);
            }
            changed += dropGone(pass);
            out.accept("pass " + number + "     " + keys + " keys, " + changed + " had changed");
            if (changed == 0) {
                series.createRules();
                out.accept("done       " + source + " has not changed for a whole pass: all data is in " + target);
                return;
            }
            if (number == 1) {
                out.accept("           stop or move the writers when a pass finds few changes");
            }
        }
    }

    /** Copies the functions. Returns 1 if they have changed since the previous pass, or else 0. */
    private int copyFunctions(RespClient client) throws IOException {
        byte[] payload = KeyScan.functions(source, client);
        if (Arrays.equals(payload, functions)) {
            return 0;
        }
        boolean first = functions.length == 0;
        functions = payload;
        target.all(List.<byte[][]>of(
                new byte[][] {word("FUNCTION"), word("RESTORE"), payload, word(first ? "REPLACE" : "FLUSH")}));
        return first ? 0 : 1;
    }

    private long pass(RespClient client, int pass) throws IOException {
        long total = keys
                + KeyScan.sizes(source, client).values().stream()
                        .mapToLong(Long::longValue)
                        .sum();
        Progress progress = new Progress();
        changedKeys = 0;
        KeyScan.run(source, client, (database, page) -> {
            long before = keys;
            changedKeys += page.isEmpty() ? 0 : copy(client, Integer.toString(database), page, pass);
            if (keys / REPORTED_KEYS > before / REPORTED_KEYS) {
                out.accept("copy       " + progress.of(keys, total, "keys"));
            }
            return true;
        });
        return changedKeys;
    }

    private long copy(RespClient client, String database, List<byte[]> names, int pass) throws IOException {
        // PTTL needs the clock of this machine, which is read before the large values delay the replies.
        boolean absolute = KeyScan.allows(client, "PEXPIRETIME", names.getFirst());
        List<RespReply> times = KeyScan.each(source, client, absolute ? "PEXPIRETIME" : "PTTL", names);
        long origin = absolute ? 0 : System.currentTimeMillis();
        List<RespReply> values = KeyScan.each(source, client, "DUMP", names);
        long changed = 0;
        List<byte[][]> commands = new ArrayList<>();
        commands.add(RespClient.words("SELECT", database));
        for (int i = 0; i < names.size(); i++) {
            if (values.get(i) instanceof RespReply.Bulk(byte[] payload)) {
                keys++;
                long millis = ((RespReply.Int) times.get(i)).value();
                long deadline = millis < 0 ? 0 : origin + millis;
                boolean isSeries = SeriesCopy.isSeries(payload);
                String rules = isSeries ? series.describeRules(client, names.get(i)) : "";
                if (!seen.isNew(hash(database, names.get(i)), hash(rules, payload), deadline, pass)) {
                    continue;
                }
                changed++;
                if (isSeries) {
                    series.copy(client, database, names.get(i), deadline);
                } else {
                    series.forget(database, names.get(i));
                    commands.add(new byte[][] {
                        word("RESTORE"), names.get(i), word("" + deadline), payload, word("REPLACE"), word("ABSTTL")
                    });
                }
            }
        }
        if (commands.size() > 1) {
            target.all(commands);
        }
        return changed;
    }

    /** Deletes the keys that the source no longer has. */
    private long dropGone(int pass) throws IOException {
        long gone = 0;
        for (int index : KeyScan.sizes(target.info("keyspace")).keySet()) {
            String database = Integer.toString(index);
            String cursor = "0";
            do {
                List<RespReply> replies = target.all(List.of(
                        RespClient.words("SELECT", database), RespClient.words("SCAN", cursor, "COUNT", KEYS_AT_ONCE)));
                List<RespReply> page = ((RespReply.Array) replies.get(1)).items();
                cursor = ((RespReply.Bulk) page.get(0)).text();
                List<byte[][]> commands = new ArrayList<>();
                commands.add(RespClient.words("SELECT", database));
                for (RespReply name : ((RespReply.Array) page.get(1)).items()) {
                    byte[] key = ((RespReply.Bulk) name).bytes();
                    if (!seen.isThere(hash(database, key), pass)) {
                        series.forget(database, key);
                        commands.add(new byte[][] {word("DEL"), key});
                    }
                }
                gone += commands.size() > 1 ? deleted(target.all(commands)) : 0;
            } while (!cursor.equals("0"));
        }
        return gone;
    }

    /** A key that has expired in the meantime does not count as a change. */
    private static long deleted(List<RespReply> replies) {
        return replies.stream()
                .filter(reply -> reply instanceof RespReply.Int(long one) && one == 1)
                .count();
    }

    private static long hash(String context, byte[] bytes) {
        return Xxh3.hash(MemorySegment.ofArray(bytes), 0, bytes.length) + context.hashCode() * 0x9E3779B185EBCA87L;
    }
}
