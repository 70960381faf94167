package dev.balsa.node.export;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.engine.rdb.RdbDialect;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/*
 * Some commands would have a different result on a redis-server that replays them: those that choose at random, those
 * that depend on idle times, and those that Redis 7.0 does not know. Their result is written instead:
 *
 *     DELEX k IFEQ v                  DEL k, or nothing
 *     SET k v IFEQ old KEEPTTL        SET k v PXAT <its expiry time>, or nothing
 *     SPOP s 2                        SREM s a b, or DEL s                     (the members in the reply)
 *     XADD s MAXLEN 5 * f v           XADD s MAXLEN 5 1700000000000-0 f v      (the ID in the reply)
 *
 *     BLPOP q r 0                     LPOP r                                   (logged when served, not when blocked)
 *
 * A RESTORE payload is as large as the value, so common commands have a dedicated encoding.
 */

/** Encodes the commands that are exported as their effects. Pure functions. */
final class Effect {
    private static final byte[] RESTORE = {'R', 'E', 'S', 'T', 'O', 'R', 'E'};

    private Effect() {}

    /** Returns whether the resulting values are written instead of the command. */
    static boolean concerns(Command command, Args args, Database database) {
        return switch (command.word()) {
            case "SET" -> isCompared(args);
            case "RESTORE" -> !isString(database, args.copy(1));
            default -> command.export() == Export.WHAT_IS_LEFT;
        };
    }

    /** Writes the current value of each of the command's keys. */
    static void write(EffectOutput out, int index, String word, Args args, Database database) throws IOException {
        List<byte[]> keys = keys(word, args);
        if (keys.size() == 1) {
            writeLeft(out, index, keys.getFirst(), database);
            return;
        }
        out.atomically(() -> {
            for (byte[] key : keys) {
                writeLeft(out, index, key, database);
            }
        });
    }

    /** Writes the current value of a key. */
    static void writeLeft(EffectOutput out, int index, byte[] key, Database database) throws IOException {
        long ref = database.find(key, 0, key.length);
        if (ref == Keyspace.MISSING) {
            RespWriter text = out.command(index, 2);
            text.bulk("DEL");
            text.bulk(key);
        } else if (database.type(ref) == ValueType.STRING) {
            out.payload(database.memoryBytes(ref));
            long deadline = database.expireAtMillis(ref);
            TimedCommand.writeString(out, index, key, deadline == 0 ? TimedCommand.NONE : deadline, database, ref);
        } else {
            out.payload(database.memoryBytes(ref));
            if (database.type(ref) == ValueType.HASH && database.entry(ref).hasFieldExpiry()) {
                // Redis and Valkey cannot read each other's payloads with field TTLs.
                out.atomically(() -> {
                    writeRestore(out, index, key, database, RdbDialect.REDIS_7_0);
                    FieldEffect.writeExpiryTimes(out, index, key, database);
                });
            } else {
                writeRestore(out, index, key, database, RdbDialect.BALSA);
            }
        }
    }

    private static void writeRestore(EffectOutput out, int index, byte[] key, Database database, RdbDialect dialect)
            throws IOException {
        long ref = database.find(key, 0, key.length);
        byte[] payload = DumpPayload.dump(database.entry(ref), dialect);
        if (database.type(ref) == ValueType.MODULE || DumpPayload.hasStreamExtensions(payload, 0)) {
            out.optionalPayload();
        }
        RespWriter text = out.command(index, 6);
        text.bulk(RESTORE);
        text.bulk(key);
        text.bulk(database.expireAtMillis(ref));
        text.bulk(payload);
        text.bulk("REPLACE");
        text.bulk("ABSTTL");
    }

    /** Writes the result of a successful COPY if that is a module value. Returns false for any other type. */
    static boolean tryWriteCopy(EffectOutput out, Call call) throws IOException {
        Args args = call.args();
        int index = call.databaseIndex();
        for (int i = 3; i < args.count(); i++) {
            index = args.is(i, "DB") ? Integer.parseInt(args.text(++i)) : index;
        }
        Database database = call.keyspace().database(index);
        long ref = database.findKey(args.array(), args.offset(2), args.length(2));
        boolean isModule = ref != Keyspace.MISSING && database.type(ref) == ValueType.MODULE;
        if (isModule) {
            writeLeft(out, index, args.copy(2), database);
        }
        return isModule;
    }

    private static List<byte[]> keys(String word, Args args) {
        List<byte[]> keys = new ArrayList<>();
        if (word.equals("MSETEX")) {
            int count = Integer.parseInt(args.text(1));
            for (int i = 0; i < count; i++) {
                keys.add(args.copy(2 + 2 * i));
            }
        } else {
            keys.add(args.copy(1));
        }
        return keys;
    }

    private static boolean isCompared(Args args) {
        for (int i = 3; i < args.count(); i++) {
            if (args.is(i, "IFEQ") || args.is(i, "IFNE") || args.is(i, "IFDEQ") || args.is(i, "IFDNE")) {
                return true;
            }
        }
        return false;
    }

    private static boolean isString(Database database, byte[] key) {
        long ref = database.findKey(key, 0, key.length);
        return ref == Keyspace.MISSING || database.type(ref) == ValueType.STRING;
    }

    /** Writes SPOP as an SREM of the member or members in its reply. */
    static void writePopped(EffectOutput out, int index, Args args, byte[] reply, Database database)
            throws IOException {
        byte[] key = args.copy(1);
        if (isNothing(reply)) {
            return;
        }
        if (database.find(key, 0, key.length) == Keyspace.MISSING) {
            writeLeft(out, index, key, database);
            return;
        }
        List<byte[]> members = bulks(reply);
        if (members.isEmpty()) {
            return;
        }
        RespWriter text = out.command(index, 2 + members.size());
        text.bulk("SREM");
        text.bulk(key);
        members.forEach(text::bulk);
    }

    /** Returns whether a reply is empty or a RESP2 or RESP3 nil. */
    private static boolean isNothing(byte[] reply) {
        return reply.length == 0 || reply[0] == '_' || reply[1] == '-';
    }

    /** Writes XADD with the ID from its reply, {@code $length id}. Writes nothing for a nil reply. */
    static void writeAdded(EffectOutput out, int index, Args args, byte[] reply) throws IOException {
        if (isNothing(reply)) {
            return;
        }
        int from = 1;
        while (reply[from++] != '\n') {
            // Skips the length line.
        }
        byte[] id = Arrays.copyOfRange(reply, from, reply.length - 2);
        int place = idPlace(args);
        RespWriter text = out.command(index, args.count());
        for (int i = 0; i < args.count(); i++) {
            if (i == place) {
                text.bulk(id);
            } else {
                text.bulk(args, i);
            }
        }
    }

    /** Writes the non-blocking form of a blocking command. Only XREADGROUP can have an effect with a nil reply. */
    static void writeServed(EffectOutput out, int index, String word, Args args, byte[] reply) throws IOException {
        if (isNothing(reply) && !word.equals("XREADGROUP")) {
            return;
        }
        switch (word) {
            case "BLPOP", "BRPOP", "BZPOPMIN", "BZPOPMAX" -> {
                RespWriter text = out.command(index, 2);
                text.bulk(word.substring(1));
                text.bulk(bulks(reply).getFirst());
            }
            case "BLMOVE" -> write(out, index, "LMOVE", args, 1, 5);
            case "BRPOPLPUSH" -> write(out, index, "RPOPLPUSH", args, 1, 3);
            case "BLMPOP" -> write(out, index, "LMPOP", args, 2, args.count());
            case "BZMPOP" -> write(out, index, "ZMPOP", args, 2, args.count());
            default -> {
                int block = 4;
                while (block < args.count() && !args.is(block, "BLOCK") && !args.is(block, "STREAMS")) {
                    block += args.is(block, "COUNT") ? 2 : 1;
                }
                boolean blocks = args.is(block, "BLOCK");
                RespWriter text = out.command(index, args.count() - (blocks ? 2 : 0));
                for (int i = 0; i < args.count(); i++) {
                    if (!blocks || i != block && i != block + 1) {
                        text.bulk(args, i);
                    }
                }
            }
        }
    }

    private static void write(EffectOutput out, int index, String word, Args args, int from, int to)
            throws IOException {
        RespWriter text = out.command(index, 1 + to - from);
        text.bulk(word);
        for (int i = from; i < to; i++) {
            text.bulk(args, i);
        }
    }

    /** Returns the bulk strings of a reply, which is a single one, an array or a set. */
    private static List<byte[]> bulks(byte[] reply) {
        List<byte[]> found = new ArrayList<>();
        int at = 0;
        while (at < reply.length) {
            boolean bulk = reply[at++] == '$';
            int length = 0;
            for (; reply[at] != '\r'; at++) {
                length = length * 10 + reply[at] - '0';
            }
            at += 2;
            if (bulk) {
                found.add(Arrays.copyOfRange(reply, at, at + length));
                at += length + 2;
            }
        }
        return found;
    }

    /** Returns the position of the ID in a successful XADD, which follows the options. */
    private static int idPlace(Args args) {
        int i = 2;
        while (true) {
            if (args.is(i, "NOMKSTREAM")) {
                i++;
            } else if (args.is(i, "LIMIT")) {
                i += 2;
            } else if (args.is(i, "MAXLEN") || args.is(i, "MINID")) {
                boolean signed = args.is(i + 1, "=") || args.is(i + 1, "~");
                i += signed ? 3 : 2;
            } else {
                return i;
            }
        }
    }
}
