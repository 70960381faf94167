package dev.balsa.node.command.server;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Lists;
import dev.balsa.node.engine.SortedSets;
import dev.balsa.node.engine.Streams;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamCursor;
import dev.balsa.node.engine.value.StreamId;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.node.type.array.ArrayReader;
import dev.balsa.node.type.array.ArrayType;
import dev.balsa.proto.resp.RedisDouble;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * The digest of one value, independent of insertion order and encoding. It equals redis-server's digest, so that a copy
 * can be compared with its source.
 */
final class ValueDigest {
    static final int BYTES = 20;

    private static final int EMPTY_POSITIONS_MAX = 100_000;
    private static final byte[] EXPIRES = "!!expire!!".getBytes(StandardCharsets.US_ASCII);

    private final MessageDigest sha1;
    private final Call call;
    private final Database db;
    private final int keyAt;
    private final long ref;
    private final byte[] digest = new byte[BYTES];

    /** @param keyAt the index of the argument that names the key at {@code ref} */
    ValueDigest(Call call, int keyAt, long ref) {
        this.call = call;
        this.db = call.db();
        this.keyAt = keyAt;
        this.ref = ref;
        try {
            sha1 = MessageDigest.getInstance("SHA-1");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-1", e);
        }
    }

    byte[] digest() {
        switch (db.type(ref)) {
            case STRING -> {
                type(0);
                if (!db.isInteger(ref)) {
                    sha1.update(db.segment()
                            .asSlice(db.valueOffset(ref), db.valueLength(ref))
                            .asByteBuffer());
                }
                mix(digest, db.isInteger(ref) ? Strings.bytes(db, ref) : new byte[0]);
            }
            case LIST -> {
                type(1);
                list();
            }
            case SET -> {
                type(2);
                db.sets().forEach(ref, member -> join(digest, member.copy()));
            }
            case ZSET -> {
                type(3);
                sortedSet();
            }
            case HASH -> {
                type(4);
                db.hashes().forEach(ref, (field, value) -> pair(field.copy(), value.copy()));
            }
            case STREAM -> {
                type(6);
                stream();
            }
            case MODULE -> {
                ModuleView value = db.entry(ref).module();
                if (value.type() instanceof ArrayType) {
                    type(7);
                    array(new ArrayReader(value));
                } else {
                    type(5); // As in Redis, the digest does not cover the content.
                }
            }
        }
        if (db.expireAtMillis(ref) != 0) {
            join(digest, EXPIRES);
        }
        return digest;
    }

    /** Mixes in Redis' number for the type. */
    private void type(int number) {
        mix(digest, new byte[] {0, 0, 0, (byte) number});
    }

    private void list() {
        Lists list = call.list(keyAt, ref);
        for (long p = list.seek(0); p != Listpack.NONE; p = list.next(p)) {
            int length = list.copy(p);
            mix(digest, Arrays.copyOf(list.text(), length));
        }
    }

    /** Redis visits every position, which would not end for a very sparse array. */
    private void array(ArrayReader array) {
        boolean visitsGaps = Long.compareUnsigned(array.length() - array.size(), EMPTY_POSITIONS_MAX) <= 0;
        long position = 0;
        for (boolean more = array.ceiling(0); more; more = array.next()) {
            while (visitsGaps && position++ < array.index()) {
                mix(digest, ascii("(null)"));
            }
            if (!visitsGaps) {
                mix(digest, ascii(Long.toUnsignedString(array.index())));
            }
            mix(digest, array.value().copy());
        }
    }

    private void sortedSet() {
        SortedSets set = call.sortedSets();
        set.open(db, ref);
        set.seek(0);
        do {
            StringView name = new StringView(set.memory());
            name = set.isNumber() ? name.number(set.number()) : name.bytes(set.offset(), set.length());
            pair(name.copy(), ascii(RedisDouble.text(set.score())));
        } while (set.step(false));
    }

    private void stream() {
        Stream stream = Streams.at(db, ref);
        StreamCursor entry = stream.range(StreamId.ZERO, StreamId.MAX, false);
        while (entry.next()) {
            mix(digest, ascii(Long.toUnsignedString(entry.ms()) + '.' + Long.toUnsignedString(entry.seq())));
            StringView text = new StringView(stream.listpack().memory());
            for (int i = entry.fieldCount(); i > 0; i--) {
                entry.nextField();
                mix(digest, text.entry(entry.field()).copy());
                mix(digest, text.entry(entry.value()).copy());
            }
        }
    }

    private void pair(byte[] name, byte[] value) {
        byte[] one = new byte[BYTES];
        mix(one, name);
        mix(one, value);
        join(digest, one);
    }

    /** Combines unordered elements. */
    private void join(byte[] into, byte[] bytes) {
        byte[] hash = sha1.digest(bytes);
        for (int i = 0; i < BYTES; i++) {
            into[i] ^= hash[i];
        }
    }

    /** Combines ordered elements. */
    private void mix(byte[] into, byte[] bytes) {
        join(into, bytes);
        System.arraycopy(sha1.digest(into), 0, into, 0, BYTES);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
