package dev.balsa.node.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/*
 * Client sessions for exactly-once writes (Ongaro, Raft thesis, section 6.3). When a leader fails, a frontend does not
 * know the outcome of its writes in flight. A retry could apply a write twice, and giving up leaves the client without
 * a reply. Each link therefore gives its writes sequence numbers, and the group caches the replies until they are
 * acknowledged.
 *
 *     OPEN id         opens the session of a link
 *     a write         runs if its session is open, and its reply is cached; otherwise it has no effect
 *     HEARD id n      acknowledges the replies up to sequence number n
 *     RESUME id       closes the session, and returns the sequence numbers that ran with their replies
 *
 * RESUME is an ordinary log entry, so the current leader answers it after all earlier entries are applied. A write that
 * follows it, from a leader's queue or from a socket that was read late, belongs to a closed session. Writes that did
 * not run can therefore be retried in another session.
 *
 * Replies are cached in two generations; when the younger one is full, the older one is dropped. A link normally has
 * fewer unanswered writes than one generation holds; otherwise the outcome of the oldest is unknown. Equal replies with
 * consecutive numbers are stored once, so the replies of SET take no space. A link with one write at a time, such as
 * that of a blocking client, needs only the last reply.
 *
 *     caching a reply: O(length); recovery: O(cached); a write without a session: one comparison
 */

/** The client sessions of a group and their cached replies. Replicated state, owned by the engine thread. */
public final class SessionTable {
    /** Longer replies are not cached. */
    private static final int REPLY_MAX_BYTES = 64 << 10;

    private static final int GENERATION_COMMANDS = 8192;
    private static final int GENERATION_BYTES = 1 << 20;
    /** A session that is idle for this long is assumed to be abandoned. */
    private static final long AGE_MAX_MILLIS = 600_000;

    private static final int LOST = -1;
    private static final int REUSED_MAX_BYTES = 4 << 10;
    private static final int ENDED = 1;
    private static final int SINGLE = 2;

    private final LinkedHashMap<Long, Session> all = new LinkedHashMap<>();
    private final LinkedHashMap<Long, Waiting> waiting = new LinkedHashMap<>();
    private boolean seen;
    private long sweptMillis;

    /** The session and the sequence number of a blocked command. */
    private record Waiting(long sender, long number) {}

    /** Receives the sequence numbers that have run. */
    public interface Replies {
        /** @param reply null if it is not cached */
        void ran(long number, byte @Nullable [] reply);
    }

    /** Replies in execution order, each as sequence number (8), repeat count (4), length (4) and bytes. */
    private static final class Generation {
        private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
        private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
        private static final int MORE_AT = 8;
        private static final int SIZE_AT = 12;
        private static final int HEAD = 16;

        private byte[] bytes = new byte[64];
        private int length;
        private int last = -1;
        private int commands;
        private long highest;

        boolean isFull() {
            return commands >= GENERATION_COMMANDS || length >= GENERATION_BYTES;
        }

        void clear() {
            bytes = bytes.length > REUSED_MAX_BYTES ? new byte[64] : bytes;
            length = 0;
            last = -1;
            commands = 0;
            highest = 0;
        }

        void add(long number, byte[] reply, int size) {
            commands++;
            highest = Math.max(highest, number);
            if (last >= 0 && repeats(number, reply, size)) {
                return;
            }
            int needed = length + HEAD + Math.max(0, size);
            if (needed > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(needed, bytes.length * 2));
            }
            last = length;
            LONG.set(bytes, length, number);
            INT.set(bytes, length + MORE_AT, 0);
            INT.set(bytes, length + SIZE_AT, size);
            if (size > 0) {
                System.arraycopy(reply, 0, bytes, length + HEAD, size);
            }
            length = needed;
        }

        /** Extends the last record and returns true if the sequence number follows it and the reply is equal. */
        private boolean repeats(long number, byte[] reply, int size) {
            int more = (int) INT.get(bytes, last + MORE_AT) + 1;
            if ((int) INT.get(bytes, last + SIZE_AT) != size
                    || (long) LONG.get(bytes, last) + more != number
                    || !equalsLast(reply, size)) {
                return false;
            }
            INT.set(bytes, last + MORE_AT, more);
            return true;
        }

        /** Nearly all replies are a few bytes long, for which a loop is faster than the JDK's comparison. */
        private boolean equalsLast(byte[] reply, int size) {
            for (int i = 0; i < size; i++) {
                if (bytes[last + HEAD + i] != reply[i]) {
                    return false;
                }
            }
            return true;
        }

        void replay(long from, Replies to) {
            ByteBuffer in = ByteBuffer.wrap(bytes, 0, length);
            while (in.hasRemaining()) {
                long first = in.getLong();
                int more = in.getInt();
                int size = in.getInt();
                byte[] reply = size == LOST ? null : new byte[size];
                if (reply != null) {
                    in.get(reply);
                }
                for (long number = Math.max(first, from); number <= first + more; number++) {
                    to.ran(number, reply);
                }
            }
        }

        int savedBytes() {
            return 3 * Integer.BYTES + Long.BYTES + length;
        }

        void save(ByteBuffer to) {
            to.putInt(commands).putLong(highest).putInt(last).putInt(length).put(bytes, 0, length);
        }

        static Generation restored(ByteBuffer from) {
            Generation made = new Generation();
            made.commands = from.getInt();
            made.highest = from.getLong();
            made.last = from.getInt();
            made.length = from.getInt();
            made.bytes = new byte[Math.max(64, made.length)];
            from.get(made.bytes, 0, made.length);
            return made;
        }
    }

    /** The session of one link of a frontend. */
    public static final class Session {
        private final long id;
        private final int protocol;
        private boolean ended;
        private boolean single;
        private long lastMillis;
        /** The cache is incomplete for sequence numbers up to this one. */
        private long forgotten;

        private Generation younger = new Generation();
        private Generation older = new Generation();

        private Session(long id, int protocol, long nowMillis) {
            this.id = id;
            this.protocol = protocol;
            this.lastMillis = nowMillis;
        }

        /** Returns whether this session has the given ID and is open. */
        public boolean is(long wanted) {
            return id == wanted && !ended;
        }

        /** The RESP version of its replies. */
        public int protocol() {
            return protocol;
        }

        /**
         * Caches the reply of a write.
         *
         * @param length the length of the reply; -1 if it exceeded the reply buffer
         */
        public void ran(long number, byte[] reply, int length, long nowMillis) {
            if (single) {
                forgotten = Math.max(forgotten, younger.highest);
                younger.clear();
            } else if (younger.isFull()) {
                dropOlder();
            }
            younger.add(number, reply, length > REPLY_MAX_BYTES ? LOST : length);
            lastMillis = nowMillis;
        }

        /** Marks the session as serial: it sends a write only after it has received the previous reply. */
        public void oneAtATime() {
            single = true;
        }

        /** Records that the frontend has received the replies up to this sequence number. */
        public void acknowledge(long number) {
            if (older.highest <= number) {
                dropOlder();
            }
        }

        private void dropOlder() {
            forgotten = Math.max(forgotten, older.highest);
            Generation dropped = older;
            older = younger;
            younger = dropped;
            younger.clear();
        }

        private int savedBytes() {
            return 3 * Long.BYTES + 2 + older.savedBytes() + younger.savedBytes();
        }

        private void save(ByteBuffer to) {
            to.putLong(id).put((byte) protocol).put((byte) ((ended ? ENDED : 0) | (single ? SINGLE : 0)));
            to.putLong(lastMillis).putLong(forgotten);
            older.save(to);
            younger.save(to);
        }

        private static Session restored(ByteBuffer from) {
            long id = from.getLong();
            int protocol = from.get();
            int flags = from.get();
            Session made = new Session(id, protocol, from.getLong());
            made.ended = (flags & ENDED) != 0;
            made.single = (flags & SINGLE) != 0;
            made.forgotten = from.getLong();
            made.older = Generation.restored(from);
            made.younger = Generation.restored(from);
            return made;
        }
    }

    /** Opens a session; returns false if the ID is already known. */
    public boolean open(long id, int protocol, long nowMillis) {
        seen = true;
        // Sweep at most once per second of log time: after a failover, thousands of blocked clients open sessions
        // simultaneously.
        if (nowMillis - sweptMillis >= 1_000) {
            sweptMillis = nowMillis;
            Set<Long> awaited = new LinkedHashSet<>();
            waiting.values().forEach(one -> awaited.add(one.sender));
            all.values().removeIf(one -> one.lastMillis + AGE_MAX_MILLIS < nowMillis && !awaited.contains(one.id));
        }
        return all.putIfAbsent(id, new Session(id, protocol, nowMillis)) == null;
    }

    /** Returns the session with this ID, or null if it is unknown or closed. */
    public @Nullable Session find(long id) {
        Session found = all.get(id);
        return found == null || found.ended ? null : found;
    }

    /**
     * Closes a session, so that its later writes have no effect, and reports its cached replies.
     *
     * @param from the first sequence number to report
     * @return the highest sequence number whose outcome is no longer known; -1 if there is no such session
     */
    public long resume(long id, long from, long nowMillis, Replies to) {
        Session sender = all.get(id);
        if (sender == null) {
            return -1;
        }
        sender.ended = true;
        sender.lastMillis = nowMillis;
        sender.older.replay(from, to);
        sender.younger.replay(from, to);
        return sender.forgotten;
    }

    // -- blocked commands -----------------------------------------------------------------------------------------

    /** Records that a command of a session is blocked as this waiter. */
    public void waits(long waiter, Session sender, long number) {
        waiting.put(waiter, new Waiting(sender.id, number));
    }

    /** Returns the session of a waiter's command, or null if it has none. */
    public @Nullable Session sessionOf(long waiter) {
        Waiting one = waiting.isEmpty() ? null : waiting.get(waiter);
        return one == null ? null : all.get(one.sender);
    }

    /**
     * Removes a waiter and returns the sequence number of its command. Call it after {@link #sessionOf} has found a
     * session.
     */
    public long waited(long waiter) {
        Waiting one = waiting.remove(waiter);
        return one == null ? 0 : one.number;
    }

    /** The waiters of a session. */
    public List<Long> waitersOf(long sender) {
        List<Long> ids = new ArrayList<>();
        waiting.forEach((waiter, one) -> {
            if (one.sender == sender) {
                ids.add(waiter);
            }
        });
        return ids;
    }

    // -- snapshots ------------------------------------------------------------------------------------------------

    /** Encodes the table for a snapshot; empty if there has never been a session. */
    public byte[] toBytes() {
        if (!seen) {
            return new byte[0];
        }
        long size = Long.BYTES + Integer.BYTES + 3L * Long.BYTES * waiting.size();
        for (Session sender : all.values()) {
            size += sender.savedBytes();
        }
        ByteBuffer to =
                ByteBuffer.allocate(Math.toIntExact(size)).putLong(sweptMillis).putInt(waiting.size());
        waiting.forEach((waiter, one) -> to.putLong(waiter).putLong(one.sender).putLong(one.number));
        all.values().forEach(sender -> sender.save(to));
        return to.array();
    }

    /**
     * Returns the part of {@link #toBytes} that is equal on all replicas. Replies such as that of OBJECT IDLETIME may
     * differ.
     */
    public static byte[] withoutReplies(byte[] saved) {
        SessionTable senders = new SessionTable();
        senders.restore(saved);
        for (Session sender : senders.all.values()) {
            sender.dropOlder();
            sender.dropOlder();
        }
        return senders.toBytes();
    }

    /** Restores the output of {@link #toBytes}. */
    public void restore(byte[] from) {
        seen = true;
        ByteBuffer in = ByteBuffer.wrap(from);
        sweptMillis = in.getLong();
        for (int left = in.getInt(); left > 0; left--) {
            waiting.put(in.getLong(), new Waiting(in.getLong(), in.getLong()));
        }
        while (in.hasRemaining()) {
            Session sender = Session.restored(in);
            all.put(sender.id, sender);
        }
    }
}
