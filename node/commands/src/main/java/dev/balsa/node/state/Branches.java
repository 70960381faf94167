package dev.balsa.node.state;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Hashes;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/*
 * A branch (the term of X/Open XA) is the part of a MULTI transaction that one participant executes. Commands cannot be
 * undone, so the branch is only stored at the prepare, and runs at the release of a committed transaction:
 *
 *     PREPARE ─ stored, slots locked ─ RETURN ─ executed, reply kept ─ SETTLED ─ forgotten
 *
 * Nothing that could fail the transaction is left for the release: the prepare has checked the watches, the ownership
 * of the slots and the memory limit. The locks exclude commands and eviction. Expiry could still change a watched key,
 * so its expiry time moves ahead of the log time until the release.
 */
/** The prepared branches of a group, and the replies of executed ones. Replicated state, owned by the engine thread. */
public final class Branches {
    /** Bounds the replies that no frontend has acknowledged. The oldest are dropped. */
    private static final long REPLIES_MAX_BYTES = 8 << 20;

    private static final int REPLY_OVERHEAD_BYTES = 96;

    private final LinkedHashMap<Long, Branch> prepared = new LinkedHashMap<>();
    private final LinkedHashMap<Long, byte[]> replies = new LinkedHashMap<>();
    private long replyBytes;
    private @Nullable BitSet runningSlots;

    /** @param commands a transaction, as a RESP array */
    public record Branch(Args commands, int protocol, List<ExpiringKey> watched) {}

    /** @param dueMillis the expiry time of the key or of its first field, as of the prepare */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record ExpiringKey(int database, byte[] name, long dueMillis) {}

    public void prepare(long id, Branch branch) {
        prepared.put(id, branch);
    }

    /** Removes and returns a branch; null if the transaction has none. */
    public @Nullable Branch remove(long id) {
        return prepared.remove(id);
    }

    /** Runs a branch whose scripts may access only these slots, because no others were locked at the commit. */
    public void runWithin(BitSet slots, Runnable branch) {
        runningSlots = slots;
        try {
            branch.run();
        } finally {
            runningSlots = null;
        }
    }

    /** Returns false if a branch is running that has not locked the slot. */
    public boolean allows(int slot) {
        return runningSlots == null || runningSlots.get(slot);
    }

    /** Keeps the watched keys and their fields alive at {@code millis}. Called before the log time advances to it. */
    public void postponeExpiry(Keyspace keyspace, long millis) {
        if (prepared.isEmpty() || millis == keyspace.logMillis()) {
            return;
        }
        // A read may have left its own, later time.
        keyspace.time(keyspace.logMillis(), keyspace.logMillis());
        for (Branch branch : prepared.values()) {
            for (ExpiringKey key : branch.watched) {
                if (key.dueMillis <= millis) {
                    postponeExpiry(keyspace, key, millis + 1);
                }
            }
        }
    }

    private static void postponeExpiry(Keyspace keyspace, ExpiringKey key, long toMillis) {
        Database database = keyspace.database(key.database);
        byte[] name = key.name;
        long ref = database.find(name, 0, name.length);
        if (ref != Keyspace.MISSING && isBefore(database.expireAtMillis(ref), toMillis)) {
            database.setExpiry(name, 0, name.length, toMillis);
        }
        if (isBefore(keyspace.nextExpiryMillis(key.database, name, 0, name.length), toMillis)) {
            Hashes hash = database.hashes();
            hash.open(name, 0, name.length, database.find(name, 0, name.length));
            for (byte[] field : hash.namesWithExpiry(hash.ref())) {
                if (hash.find(hash.ref(), field, 0, field.length) && isBefore(hash.expireAt(), toMillis)) {
                    hash.setExpiry(field, 0, field.length, toMillis);
                }
            }
        }
    }

    private static boolean isBefore(long expiryMillis, long millis) {
        return expiryMillis != 0 && expiryMillis < millis;
    }

    // -- replies --------------------------------------------------------------------------------------------------

    /** Keeps the reply of a branch, because its release may come from the recovery, or be repeated after a failover. */
    public void keepReply(long id, byte[] reply) {
        forget(id);
        replies.put(id, reply);
        replyBytes += reply.length + REPLY_OVERHEAD_BYTES;
        while (replyBytes > REPLIES_MAX_BYTES) {
            forget(replies.firstEntry().getKey());
        }
    }

    public byte @Nullable [] reply(long id) {
        return replies.get(id);
    }

    public void forget(long id) {
        byte[] reply = replies.remove(id);
        replyBytes -= reply == null ? 0 : reply.length + REPLY_OVERHEAD_BYTES;
    }

    // -- snapshots: one RESP array for each branch or reply -------------------------------------------------------

    byte[] preparedBytes() {
        RespWriter out = new RespWriter(256);
        prepared.forEach((id, branch) -> {
            out.array(3 + 3L * branch.watched.size() + branch.commands.count());
            out.bulk(id);
            out.bulk(branch.protocol);
            out.bulk(branch.watched.size());
            for (ExpiringKey key : branch.watched) {
                out.bulk(key.database);
                out.bulk(key.name);
                out.bulk(key.dueMillis);
            }
            RequestBytes.appendArguments(branch.commands, out);
        });
        return out.copy();
    }

    void restorePrepared(byte[] bytes) {
        forEachArray(bytes, words -> {
            List<ExpiringKey> watched = new ArrayList<>();
            int at = 3;
            for (; watched.size() < words.number(2); at += 3) {
                watched.add(new ExpiringKey((int) words.number(at), words.copy(at + 1), words.number(at + 2)));
            }
            prepare(words.number(0), new Branch(RequestBytes.tail(words, at), (int) words.number(1), watched));
        });
    }

    /** Replicas may keep different replies, for example those of OBJECT IDLETIME. No command can store them. */
    byte[] replyBytes() {
        RespWriter out = new RespWriter(256);
        replies.forEach((id, reply) -> {
            out.array(2);
            out.bulk(id);
            out.bulk(reply);
        });
        return out.copy();
    }

    void restoreReplies(byte[] bytes) {
        forEachArray(bytes, words -> keepReply(words.number(0), words.copy(1)));
    }

    private static void forEachArray(byte[] bytes, Consumer<Args> action) {
        Args words = new Args();
        for (int at = 0; at < bytes.length; ) {
            int length = RespArrays.decode(bytes, at, bytes.length, words);
            if (length == 0) {
                throw new IllegalArgumentException("malformed transaction branch in snapshot");
            }
            action.accept(words);
            at += length;
        }
    }
}
