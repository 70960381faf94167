package dev.balsa.node.export;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Hashes;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/*
 * The effect is the resulting state of the fields that the command changed, with absolute expiry times:
 *
 *     HSETEX h EX 10 FIELDS 1 f v     HSET h f v, HPEXPIREAT h <log time + 10000> FIELDS 1 f
 *     HEXPIRE h 10 GT FIELDS 1 f      HPEXPIREAT h <log time + 10000> FIELDS 1 f, or nothing
 *     HEXPIRE h 0 FIELDS 1 f          HDEL h f
 *     HGETEX h PERSIST FIELDS 1 f     HPEXPIREAT h <far future> FIELDS 1 f, HPERSIST h FIELDS 1 f
 *     HGETDEL h FIELDS 1 f            HDEL h f
 *
 * HDEL comes last, so that the key and its own TTL survive if any field does.
 */

/** Encodes the effects of the commands with a {@code FIELDS} list. Pure functions. */
final class FieldEffect {
    private static final long PERSISTENT = 0;
    private static final long FAR_FUTURE_MILLIS = (1L << 46) - 1;

    private FieldEffect() {}

    static void write(EffectOutput out, int index, String word, Args args, RespReply reply, Database database)
            throws IOException {
        int first = firstField(args);
        if (word.equals("HSETEX")) {
            if (reply.equals(new RespReply.Int(1))) {
                out.atomically(() -> writeSet(out, index, args, first, database));
            }
            return;
        }
        boolean onlyReads = word.equals("HGETEX") && args.count() == 4 + args.number(first - 1);
        List<RespReply> results = onlyReads ? List.of() : ((RespReply.Array) reply).items();
        List<byte[]> changed = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i) instanceof RespReply.Int(long code)
                    ? code > 0
                    : results.get(i) instanceof RespReply.Bulk) {
                changed.add(args.copy(first + i));
            }
        }
        writeState(out, index, args.copy(1), changed, word.equals("HGETEX") || word.equals("HPERSIST"), database);
    }

    /** No option of these commands takes a value that could be the word FIELDS. */
    private static int firstField(Args args) {
        int at = 2;
        while (!args.is(at, "FIELDS")) {
            at++;
        }
        return at + 2;
    }

    private static void writeSet(EffectOutput out, int index, Args args, int first, Database database)
            throws IOException {
        int end = first + 2 * (int) args.number(first - 1);
        RespWriter text = out.command(index, 2 + end - first);
        text.bulk("HSET");
        text.bulk(args, 1);
        List<byte[]> fields = new ArrayList<>();
        for (int i = first; i < end; i += 2) {
            text.bulk(args, i);
            text.bulk(args, i + 1);
            fields.add(args.copy(i));
        }
        writeState(out, index, args.copy(1), fields, false, database);
    }

    /** Writes the expiry times of all fields of a hash. */
    static void writeExpiryTimes(EffectOutput out, int index, byte[] key, Database database) throws IOException {
        List<byte[]> fields = new ArrayList<>();
        database.hashes().forEach(database.find(key, 0, key.length), (field, _) -> fields.add(field.copy()));
        fields.sort(Arrays::compare);
        writeState(out, index, key, fields, false, database);
    }

    /** @param mayHavePersisted whether a field without a TTL may have had one before */
    private static void writeState(
            EffectOutput out, int index, byte[] key, List<byte[]> fields, boolean mayHavePersisted, Database database)
            throws IOException {
        long ref = database.find(key, 0, key.length);
        Hashes hashes = database.hashes();
        List<byte[]> deleted = new ArrayList<>();
        Map<Long, List<byte[]>> byExpiry = new TreeMap<>();
        for (byte[] field : fields) {
            if (ref == Keyspace.MISSING || !hashes.find(ref, field, 0, field.length)) {
                deleted.add(field);
            } else if (hashes.expireAt() != PERSISTENT || mayHavePersisted) {
                byExpiry.computeIfAbsent(hashes.expireAt(), _ -> new ArrayList<>())
                        .add(field);
            }
        }
        for (Map.Entry<Long, List<byte[]>> group : byExpiry.entrySet()) {
            if (group.getKey() == PERSISTENT) {
                // The HPERSIST of Redis ignores a field whose time has passed, even in a replay.
                writeExpiry(out, index, key, FAR_FUTURE_MILLIS, group.getValue());
            }
            writeExpiry(out, index, key, group.getKey(), group.getValue());
        }
        writeDeleted(out, index, key, deleted);
    }

    private static void writeExpiry(EffectOutput out, int index, byte[] key, long millis, List<byte[]> fields)
            throws IOException {
        RespWriter text = out.command(index, (millis == PERSISTENT ? 4 : 5) + fields.size());
        text.bulk(millis == PERSISTENT ? "HPERSIST" : "HPEXPIREAT");
        text.bulk(key);
        if (millis != PERSISTENT) {
            text.bulk(millis);
        }
        text.bulk("FIELDS");
        text.bulk(fields.size());
        fields.forEach(text::bulk);
    }

    static void writeDeleted(EffectOutput out, int index, byte[] key, List<byte[]> fields) throws IOException {
        if (!fields.isEmpty()) {
            RespWriter text = out.command(index, 2 + fields.size());
            text.bulk("HDEL");
            text.bulk(key);
            fields.forEach(text::bulk);
        }
    }
}
