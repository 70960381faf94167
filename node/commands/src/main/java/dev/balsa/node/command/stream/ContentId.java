package dev.balsa.node.command.stream;

import dev.balsa.node.engine.value.Xxh3;
import dev.balsa.proto.resp.Args;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;

/** The idempotent ID that XADD IDMPAUTO derives from the fields of an entry, whatever their order. Pure functions. */
final class ContentId {
    private static final int BYTES = 16;

    private ContentId() {}

    /** Returns the ID that Redis 8.8 computes, so that a retry is recognized across a migration in either direction. */
    static String of(Args args, int fieldsAt) {
        long lowSum = 0;
        long highSum = 0;
        long lowBits = 0;
        long highBits = 0;
        for (int i = fieldsAt; i < args.count(); i += 2) {
            Xxh3.Wide pair = Xxh3.wideHash(littleEndian(args.length(i) + Long.BYTES + args.length(i + 1))
                    .put(args.array(), args.offset(i), args.length(i))
                    .putLong(args.length(i))
                    .put(args.array(), args.offset(i + 1), args.length(i + 1))
                    .array());
            lowSum += pair.low();
            highSum += pair.high();
            lowBits ^= pair.low();
            highBits ^= pair.high();
        }
        return text(littleEndian(BYTES)
                .putLong(lowSum ^ Long.rotateLeft(highBits, 1))
                .putLong(highSum ^ Long.rotateLeft(lowBits, 1))
                .array());
    }

    /** Returns the ID that older log entries compute, and that streams may still hold. */
    static String beforeVersion5(Args args, int fieldsAt) {
        List<String> pairs = new ArrayList<>();
        for (int i = fieldsAt; i < args.count(); i += 2) {
            pairs.add(args.length(i) + " " + args.length(i + 1) + " " + args.text(i) + args.text(i + 1));
        }
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            pairs.stream().sorted().forEach(pair -> digest.update(pair.getBytes(StandardCharsets.ISO_8859_1)));
            return text(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    private static ByteBuffer littleEndian(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static String text(byte[] hash) {
        return new String(hash, 0, BYTES, StandardCharsets.ISO_8859_1);
    }
}
