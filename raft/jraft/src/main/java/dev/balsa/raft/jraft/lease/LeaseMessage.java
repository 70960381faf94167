package dev.balsa.raft.jraft.lease;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A lease request or its reply.
 *
 * @param member the sender of the request
 * @param nanos the duration of the promise or lease; 0 in a refusal
 * @param index in a grant, the entry that the follower must have before it uses the lease
 */
public record LeaseMessage(Verb verb, String group, String member, long term, long nanos, long index) {
    /** The wire format stores the ordinals. */
    public enum Verb {
        /** The leader asks a voter for a promise. */
        PROMISE,
        /** A follower asks the leader for a replica lease. */
        GRANT
    }

    /** Returns the reply to this request. */
    public LeaseMessage reply(long grantedNanos, long requiredIndex) {
        return new LeaseMessage(verb, "", "", term, grantedNanos, requiredIndex);
    }

    public LeaseMessage refusal() {
        return reply(0, 0);
    }

    /** Encodes the verb in one byte, the three numbers, and then both names with a space between them. */
    public byte[] toBytes() {
        byte[] names = (member + " " + group).getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + 3 * Long.BYTES + names.length)
                .put((byte) verb.ordinal())
                .putLong(term)
                .putLong(nanos)
                .putLong(index)
                .put(names)
                .array();
    }

    /** Returns null if the bytes are malformed. */
    public static @Nullable LeaseMessage of(ByteBuffer bytes) {
        int verb = bytes.remaining() > 1 + 3 * Long.BYTES ? bytes.get() : -1;
        if (verb < 0 || verb >= Verb.values().length) {
            return null;
        }
        long term = bytes.getLong();
        long nanos = bytes.getLong();
        long index = bytes.getLong();
        String[] names = StandardCharsets.UTF_8.decode(bytes).toString().split(" ", 2);
        boolean valid = names.length == 2 && nanos >= 0 && nanos <= Promise.NANOS_MAX;
        return valid ? new LeaseMessage(Verb.values()[verb], names[1], names[0], term, nanos, index) : null;
    }
}
