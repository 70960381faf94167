package dev.balsa.node.state;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.proto.slot.Slots;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/*
 * BLPOP on an empty list blocks, and a later push must serve it identically on every replica, including one that was
 * restored from a snapshot. Blocked commands (waiters) are therefore replicated state, like the keys:
 *
 *     all       id -> waiter: its command and its timeout           ids increase in arrival order
 *     places    (database, key) -> kind (and group) -> ids          FIFO queues
 *     touched   keys with waiters that the running command has changed
 *     ready     touched keys that can serve a waiter, in the order in which they became ready
 *
 * When its key is ready, a command runs again as it was sent (see ReadyKeys in the command package). If it still finds
 * nothing, it keeps its position. The waiters for one consumer group of a stream form their own queue: if there is
 * nothing for the first of them, there is nothing for the others.
 *
 * Waiters do not outlive their term. The first entry of the next term removes them all, because the new leader cannot
 * know which of their clients are still connected.
 *
 *     add, remove: O(keys log n); a change: O(1) if there are waiters, otherwise one comparison
 */

/** The commands that are blocked on keys. Owned by the engine thread. */
public final class Waiters {
    private static final int NO_GROUP = -1;
    /** The heap of a waiter, and of each of its keys if it is the only waiter there. */
    private static final int WAITER_BYTES = 240;

    private static final int KEY_BYTES = 480;

    private final LinkedHashMap<Long, Waiter> all = new LinkedHashMap<>();
    private final LinkedHashMap<Key, LinkedHashMap<Topic, LinkedHashMap<Long, Waiter>>> places = new LinkedHashMap<>();
    private final TreeSet<Waiter> deadlines = new TreeSet<>(Waiters::byTimeout);
    private final LinkedHashSet<Key> touched = new LinkedHashSet<>();
    private final LinkedHashSet<Key> ready = new LinkedHashSet<>();
    private final ArrayDeque<Ended> ended = new ArrayDeque<>();
    private long nextId = 1;
    private long term;
    private long bytes;
    private long keyCount;
    private int moves;
    private long recheckMillis = Long.MAX_VALUE;

    // The touched and the ready keys at the open savepoint.
    private List<Key> touchedBefore = List.of();
    private List<Key> readyBefore = List.of();

    /** The kind of data that a command waits for. Snapshots store the ordinals. */
    public enum Kind {
        /** Elements of a list. */
        LIST(ValueType.LIST),
        /** Members of a sorted set. */
        ZSET(ValueType.ZSET),
        /** Entries that are new to a consumer group, or the deletion of the group or its stream. */
        GROUP(ValueType.STREAM),
        /** Entries of a stream. */
        STREAM(ValueType.STREAM);

        private final ValueType type;

        Kind(ValueType type) {
            this.type = type;
        }

        /** Returns whether a key of type {@code found} (null if missing) can serve this kind of waiter. */
        boolean isServedBy(@Nullable ValueType found) {
            return this == GROUP || found == type;
        }
    }

    /** The reason a command is unblocked without being served. */
    public enum End {
        /** The timeout elapsed, or CLIENT UNBLOCK requested a timeout reply. */
        TIMEOUT,
        /** CLIENT UNBLOCK ... ERROR. */
        ERROR,
        /** The client has disconnected. */
        GONE,
        /** A new term has started, under the same or another leader. */
        TERM,
        /** The keys are migrating to another group, where the command blocks again. */
        MOVED
    }

    /**
     * A blocked command.
     *
     * @param command the command as a RESP array; must not be modified
     */
    @SuppressWarnings("ArrayRecordComponent") // only passed along, never compared
    public record Waiter(long id, int database, Topic topic, long deadlineMillis, List<Key> keys, byte[] command) {
        private boolean isMove() {
            Args words = new Args();
            return topic.kind == Kind.LIST
                    && RespArrays.decode(command, 0, command.length, words) > 0
                    && Waiters.isMove(words);
        }

        private int bytes() {
            int sum = command.length;
            for (Key key : keys) {
                sum += key.name.remaining();
            }
            return sum;
        }
    }

    /** A waiter that was removed without being served, and the reason. */
    public record Ended(Waiter waiter, End how) {}

    /** A key in a database; equal by content. */
    public record Key(int database, ByteBuffer name) {
        public byte[] copy() {
            byte[] bytes = new byte[name.remaining()];
            name.duplicate().get(bytes);
            return bytes;
        }

        private static Key copyOf(int database, byte[] key, int offset, int length) {
            return new Key(database, ByteBuffer.wrap(Arrays.copyOfRange(key, offset, offset + length)));
        }
    }

    /** Identifies one queue of waiters at a key. {@code group} is empty except for {@link Kind#GROUP}. */
    public record Topic(Kind kind, ByteBuffer group) {}

    /**
     * A request to block a command.
     *
     * @param group the consumer group; empty except for {@link Kind#GROUP}
     * @param deadlineMillis the time at which the command times out; 0 = never
     * @param command the command as a RESP array
     */
    @SuppressWarnings("ArrayRecordComponent") // only passed along, never compared
    public record BlockRequest(Kind kind, byte[] group, List<byte[]> keys, long deadlineMillis, byte[] command) {}

    private static int byTimeout(Waiter a, Waiter b) {
        int first = Long.compare(a.deadlineMillis, b.deadlineMillis);
        return first != 0 ? first : Long.compare(a.id, b.id);
    }

    // -- waiters ------------------------------------------------------------------------------------------------

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public int size() {
        return all.size();
    }

    /** Returns whether a command can block, and then writes a key other than the one that unblocks it. */
    public static boolean isMove(Args command) {
        return command.is(0, "BLMOVE") || command.is(0, "BRPOPLPUSH");
    }

    /** Returns whether such a command is blocked. */
    public boolean hasMoves() {
        return moves > 0;
    }

    /** The total size of the waiters' commands and keys. */
    public long bytes() {
        return bytes;
    }

    public long heapBytes() {
        return heapBytes(all.size(), keyCount, bytes);
    }

    /** Estimates the heap of waiters. It decides which commands are refused, so a change needs a cluster version. */
    public static long heapBytes(long waiters, long keys, long textBytes) {
        return waiters * WAITER_BYTES + keys * KEY_BYTES + textBytes;
    }

    /** Adds a waiter at the end of its queues and returns its ID, which is never reused. */
    public long add(int database, BlockRequest request) {
        Topic topic = new Topic(request.kind(), ByteBuffer.wrap(request.group()));
        List<Key> keys = new ArrayList<>(request.keys().size());
        for (byte[] key : request.keys()) {
            keys.add(new Key(database, ByteBuffer.wrap(key)));
        }
        long id = nextId++;
        place(new Waiter(id, database, topic, request.deadlineMillis(), keys, request.command()));
        return id;
    }

    private void place(Waiter waiter) {
        all.put(waiter.id, waiter);
        moves += waiter.isMove() ? 1 : 0;
        bytes += waiter.bytes();
        keyCount += waiter.keys.size();
        if (waiter.deadlineMillis != 0) {
            deadlines.add(waiter);
        }
        for (Key key : waiter.keys) {
            places.computeIfAbsent(key, _ -> new LinkedHashMap<>())
                    .computeIfAbsent(waiter.topic, _ -> new LinkedHashMap<>())
                    .put(waiter.id, waiter);
        }
    }

    /** Removes a waiter that was served. */
    public void remove(Waiter waiter) {
        if (all.remove(waiter.id) == null) {
            return;
        }
        moves -= waiter.isMove() ? 1 : 0;
        bytes -= waiter.bytes();
        keyCount -= waiter.keys.size();
        deadlines.remove(waiter);
        for (Key key : waiter.keys) {
            LinkedHashMap<Topic, LinkedHashMap<Long, Waiter>> topics = places.get(key);
            LinkedHashMap<Long, Waiter> queue = topics == null ? null : topics.get(waiter.topic);
            if (topics == null || queue == null) {
                continue; // the same key was named twice
            }
            queue.remove(waiter.id);
            if (queue.isEmpty()) {
                topics.remove(waiter.topic);
            }
            if (topics.isEmpty()) {
                places.remove(key);
            }
        }
        if (all.isEmpty()) {
            touched.clear();
            ready.clear();
        }
    }

    /** Unblocks a waiter and queues it for {@link #nextEnded}. Returns false if there is no such waiter. */
    public boolean end(long id, End how) {
        Waiter waiter = all.get(id);
        if (waiter == null) {
            return false;
        }
        remove(waiter);
        ended.add(new Ended(waiter, how));
        return true;
    }

    /** Unblocks the waiters that have timed out. */
    public void endDue(long logMillis) {
        while (nextTimeoutMillis() <= logMillis) {
            end(deadlines.first().id, End.TIMEOUT);
        }
    }

    /** Moves all timeouts together with the log time. */
    void shiftTimeouts(long millis) {
        List<Waiter> before = List.copyOf(all.sequencedValues());
        before.forEach(this::remove);
        for (Waiter one : before) {
            long deadline = one.deadlineMillis == 0 ? 0 : Math.max(1, one.deadlineMillis + millis);
            place(new Waiter(one.id, one.database, one.topic, deadline, one.keys, one.command));
        }
    }

    /** The earliest timeout; Long.MAX_VALUE if there is none. */
    public long nextTimeoutMillis() {
        return deadlines.isEmpty() ? Long.MAX_VALUE : deadlines.first().deadlineMillis;
    }

    /** Called before an entry of this term is applied. Unblocks the waiters of older terms. */
    public void beginTerm(long entryTerm) {
        if (term != entryTerm) {
            endAll(End.TERM);
            term = entryTerm;
        }
    }

    /** Unblocks all waiters. */
    public void endAll(End how) {
        for (Waiter waiter : List.copyOf(all.sequencedValues())) {
            end(waiter.id, how);
        }
    }

    /** Unblocks the waiters on keys of these slots, so that they can block in the new owner. */
    public void moveAway(BitSet slots) {
        for (Waiter waiter : List.copyOf(all.sequencedValues())) {
            for (Key key : waiter.keys) {
                byte[] name = key.copy();
                if (slots.get(Slots.slot(name, 0, name.length))) {
                    end(waiter.id, End.MOVED);
                    break;
                }
            }
        }
    }

    /** Removes and returns the next unblocked waiter, or returns null if there is none. */
    public @Nullable Ended nextEnded() {
        return ended.poll();
    }

    // -- key changes --------------------------------------------------------------------------------------------

    /** Records that a key has changed or is about to. */
    void changed(int database, byte[] key, int offset, int length) {
        if (!places.isEmpty() && places.containsKey(new Key(database, ByteBuffer.wrap(key, offset, length)))) {
            touched.add(Key.copyOf(database, key, offset, length));
        }
    }

    /** Records that any key of the database may have changed. */
    void changed(int database) {
        for (Key key : places.sequencedKeySet()) {
            if (key.database == database) {
                touched.add(key);
            }
        }
    }

    void savepoint() {
        if (!all.isEmpty() || !touchedBefore.isEmpty() || !readyBefore.isEmpty()) {
            touchedBefore = List.copyOf(touched);
            readyBefore = List.copyOf(ready);
        }
    }

    void rollBack() {
        touched.clear();
        touched.addAll(touchedBefore);
        ready.clear();
        ready.addAll(readyBefore);
    }

    /** Marks all keys as touched, so that waiters that were passed over are retried. */
    public void recheckAll() {
        touched.addAll(places.sequencedKeySet());
    }

    /**
     * Records that a waiter for a consumer group may be served at that time without any write: a pending entry becomes
     * idle. The time is a hint for the leader, which then proposes {@link #recheckGroups}. It is not part of the
     * replicated state, and a snapshot needs none, because waiters end with the term of their leader.
     */
    public void recheckAt(long millis) {
        recheckMillis = Math.min(recheckMillis, millis);
    }

    /** Returns the time of the next recheck; Long.MAX_VALUE if none is needed. */
    public long recheckMillis() {
        return all.isEmpty() ? Long.MAX_VALUE : recheckMillis;
    }

    /** Sets the time at which the leader repeats a proposed recheck, unless that is applied first. */
    public void postponeRecheck(long millis) {
        recheckMillis = millis;
    }

    /** Retries the waiters for consumer groups. Those that remain blocked record their next recheck. */
    public void recheckGroups() {
        recheckMillis = Long.MAX_VALUE;
        for (Key key : places.sequencedKeySet()) {
            for (Topic topic : topics(key)) {
                if (topic.kind == Kind.GROUP) {
                    touched.add(key);
                }
            }
        }
    }

    /** Discards the keys that the last command touched, because that command has itself blocked. */
    public void forgetTouched() {
        touched.clear();
    }

    /** Called after a command. Marks the touched keys that can serve a waiter as ready. */
    public void markReady(Keyspace keyspace) {
        if (touched.isEmpty()) {
            return;
        }
        for (Key key : touched) {
            for (Topic topic : topics(key)) {
                if (serves(keyspace, key, topic)) {
                    ready.add(key);
                }
            }
        }
        touched.clear();
    }

    /** Removes and returns the next ready key, or returns null if there is none. */
    public @Nullable Key nextReady() {
        Iterator<Key> first = ready.iterator();
        if (!first.hasNext()) {
            return null;
        }
        Key key = first.next();
        first.remove();
        return key;
    }

    /** Returns a copy of the topics that have waiters at a key. */
    public List<Topic> topics(Key key) {
        LinkedHashMap<Topic, LinkedHashMap<Long, Waiter>> topics = places.get(key);
        return topics == null ? List.of() : List.copyOf(topics.sequencedKeySet());
    }

    /** Returns a copy of the queue of waiters for a key and topic. */
    public List<Waiter> queue(Key key, Topic topic) {
        LinkedHashMap<Topic, LinkedHashMap<Long, Waiter>> topics = places.get(key);
        LinkedHashMap<Long, Waiter> queue = topics == null ? null : topics.get(topic);
        return queue == null ? List.of() : List.copyOf(queue.sequencedValues());
    }

    /** The first waiter of {@link #queue}, or null if it is empty. */
    public @Nullable Waiter first(Key key, Topic topic) {
        LinkedHashMap<Topic, LinkedHashMap<Long, Waiter>> topics = places.get(key);
        LinkedHashMap<Long, Waiter> queue = topics == null ? null : topics.get(topic);
        return queue == null ? null : queue.firstEntry().getValue();
    }

    /** Returns whether the key's current value may be able to serve the topic. */
    public boolean serves(Keyspace keyspace, Key key, Topic topic) {
        Database database = keyspace.database(key.database);
        byte[] name = key.copy();
        long ref = database.findKey(name, 0, name.length);
        return topic.kind.isServedBy(ref == Keyspace.MISSING ? null : database.type(ref));
    }

    // -- snapshots ----------------------------------------------------------------------------------------------

    /** Encodes the waiters for a snapshot; empty if there has never been one. */
    byte[] toBytes() {
        if (nextId == 1) {
            return new byte[0];
        }
        long size = 2 * Long.BYTES;
        for (Waiter waiter : all.sequencedValues()) {
            size += 2 * Long.BYTES
                    + 5 * Integer.BYTES
                    + waiter.topic.group.remaining()
                    + (long) waiter.keys.size() * Integer.BYTES
                    + waiter.bytes();
        }
        ByteBuffer to =
                ByteBuffer.allocate(Math.toIntExact(size)).putLong(nextId).putLong(term);
        for (Waiter waiter : all.sequencedValues()) {
            to.putLong(waiter.id).putLong(waiter.deadlineMillis);
            to.putInt(waiter.database).putInt(waiter.topic.kind.ordinal());
            put(to, waiter.topic.kind == Kind.GROUP ? waiter.topic.group : null);
            to.putInt(waiter.keys.size());
            waiter.keys.forEach(key -> put(to, key.name));
            put(to, ByteBuffer.wrap(waiter.command));
        }
        return Arrays.copyOf(to.array(), to.position());
    }

    /** Returns the part of {@link #toBytes} that a digest covers: nothing unless a command waits. */
    static byte[] digested(byte[] encoded) {
        return encoded.length > 2 * Long.BYTES ? encoded : new byte[0];
    }

    private static void put(ByteBuffer to, @Nullable ByteBuffer some) {
        if (some == null) {
            to.putInt(NO_GROUP);
        } else {
            to.putInt(some.remaining()).put(some.duplicate());
        }
    }

    /** Restores the output of {@link #toBytes} into an empty instance. */
    public void restore(byte[] from) {
        ByteBuffer in = ByteBuffer.wrap(from);
        nextId = in.getLong();
        term = in.getLong();
        while (in.hasRemaining()) {
            long id = in.getLong();
            long deadline = in.getLong();
            int database = in.getInt();
            Kind kind = Kind.values()[in.getInt()];
            Topic topic = new Topic(kind, take(in));
            int count = in.getInt();
            List<Key> keys = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                keys.add(new Key(database, take(in)));
            }
            place(new Waiter(id, database, topic, deadline, keys, takeBytes(in)));
        }
    }

    private static ByteBuffer take(ByteBuffer from) {
        return ByteBuffer.wrap(takeBytes(from));
    }

    private static byte[] takeBytes(ByteBuffer from) {
        byte[] bytes = new byte[Math.max(0, from.getInt())];
        from.get(bytes);
        return bytes;
    }
}
