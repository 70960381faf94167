package dev.balsa.node.export;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/*
 * The form of these commands follows from how redis-server loads an append-only file: no key expires during the load,
 * and an expiry time in the past does not delete its key. So
 *
 *     SET k v EX 10            is written  SET k v PXAT <log time + 10000>
 *     SETEX k 10 v                         SET k v PXAT ...
 *     EXPIRE k 10 NX                       PEXPIREAT k ... NX
 *     GETEX k EX 10                        GETEX k PXAT ...
 *     RESTORE k 10 <payload>               SET k <value> PXAT ...
 *
 * and an expiry time that was already in the past when the command ran becomes a DEL. RESTORE is written as its result,
 * because an older Redis cannot load the payload of a newer one.
 */

/** Rewrites the commands that set a TTL so that they have the same effect at any time. Pure functions. */
final class TimedCommand {
    /** The command sets no expiry time. */
    static final long NONE = Long.MIN_VALUE;

    private static final byte[] PXAT = {'P', 'X', 'A', 'T'};

    private TimedCommand() {}

    /**
     * Returns the expiry time that a successful command requests for its key, in milliseconds since the epoch.
     *
     * @param word the name of a command that is exported as {@link dev.balsa.node.command.call.Export#TIMED}
     * @param nowMillis the log time
     */
    static long expireAt(String word, Args args, long nowMillis) {
        return switch (word) {
            case "SET" -> lastTime(args, 3, nowMillis);
            case "GETEX" -> lastTime(args, 2, nowMillis);
            case "SETEX", "EXPIRE" -> number(args, 2) * 1000 + nowMillis;
            case "PSETEX", "PEXPIRE" -> number(args, 2) + nowMillis;
            case "EXPIREAT" -> number(args, 2) * 1000;
            case "PEXPIREAT" -> number(args, 2);
            case "RESTORE" -> restored(args, nowMillis);
            default -> throw new IllegalArgumentException(word);
        };
    }

    /** Writes the command with an absolute expiry time. {@code keyspace} is the state after the command. */
    static void write(EffectOutput out, int database, String word, Args args, long deadline, Keyspace keyspace)
            throws IOException {
        switch (word) {
            case "SETEX", "PSETEX" -> set(out.command(database, 5), args, 3, deadline);
            case "RESTORE" -> writeRestored(out, database, args, deadline, keyspace.database(database));
            case "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT" -> {
                RespWriter text = out.command(database, args.count());
                text.bulk("PEXPIREAT");
                text.bulk(args, 1);
                text.bulk(deadline);
                for (int i = 3; i < args.count(); i++) {
                    text.bulk(args, i);
                }
            }
            case "SET" -> writeOptions(out, database, args, 3, deadline);
            case "GETEX" -> writeOptions(out, database, args, 2, deadline);
            default -> throw new IllegalArgumentException(word);
        }
    }

    /** Writes the command without its time options, followed by PXAT. */
    private static void writeOptions(EffectOutput out, int database, Args args, int from, long deadline)
            throws IOException {
        int kept = args.count();
        for (int i = from; i < args.count(); i++) {
            if (isTime(args, i)) {
                kept -= 2;
                i++;
            }
        }
        RespWriter text = out.command(database, deadline == NONE ? kept : kept + 2);
        for (int i = 0; i < args.count(); i++) {
            if (i >= from && isTime(args, i)) {
                i++;
            } else {
                text.bulk(args, i);
            }
        }
        if (deadline != NONE) {
            text.bulk(PXAT);
            text.bulk(deadline);
        }
    }

    private static void set(RespWriter text, Args args, int valueAt, long deadline) {
        text.bulk("SET");
        text.bulk(args, 1);
        text.bulk(args, valueAt);
        text.bulk(PXAT);
        text.bulk(deadline);
    }

    private static void writeRestored(EffectOutput out, int database, Args args, long deadline, Database from)
            throws IOException {
        long ref = from.find(args.array(), args.offset(1), args.length(1));
        if (ref == Keyspace.MISSING) {
            throw new IllegalStateException("RESTORE replied OK and left no key");
        }
        writeString(out, database, args.copy(1), deadline, from, ref);
    }

    /** Writes the SET that recreates a string. */
    static void writeString(EffectOutput out, int database, byte[] key, long deadline, Database from, long ref)
            throws IOException {
        RespWriter text = out.command(database, deadline == NONE ? 3 : 5);
        text.bulk("SET");
        text.bulk(key);
        if (from.isInteger(ref)) {
            text.bulk(from.integer(ref));
        } else {
            byte[] value = new byte[from.valueLength(ref)];
            MemorySegment.copy(from.segment(), ValueLayout.JAVA_BYTE, from.valueOffset(ref), value, 0, value.length);
            text.bulk(value);
        }
        if (deadline != NONE) {
            text.bulk(PXAT);
            text.bulk(deadline);
        }
    }

    /** The same time option may be repeated, and the last one wins. */
    private static long lastTime(Args args, int from, long nowMillis) {
        int at = 0;
        for (int i = from; i < args.count(); i++) {
            if (isTime(args, i)) {
                at = i++;
            }
        }
        if (at == 0) {
            return NONE;
        }
        boolean seconds = args.is(at, "EX") || args.is(at, "EXAT");
        boolean fromNow = args.is(at, "EX") || args.is(at, "PX");
        return number(args, at + 1) * (seconds ? 1000 : 1) + (fromNow ? nowMillis : 0);
    }

    private static boolean isTime(Args args, int i) {
        return args.is(i, "EX") || args.is(i, "PX") || args.is(i, "EXAT") || args.is(i, "PXAT");
    }

    private static long restored(Args args, long nowMillis) {
        long time = number(args, 2);
        if (time == 0) {
            return NONE;
        }
        for (int i = 4; i < args.count(); i++) {
            if (args.is(i, "ABSTTL")) {
                return time;
            }
        }
        return time + nowMillis;
    }

    private static long number(Args args, int i) {
        return Long.parseLong(args.text(i));
    }
}
