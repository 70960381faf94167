package dev.balsa.proxy.tracking;

import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The tracking table of one event loop: the readers of each key and the subscribers of each prefix. As in Redis, a
 * disconnected reader is removed only when the key changes. Owned by the event loop, except for {@link #prefixes}.
 */
public final class LoopTable {
    /** The heap of a tracked key without its name, and of each of its readers. */
    private static final int KEY_BYTES = 160;

    private static final int READER_BYTES = 16;

    private final EventLoop loop;
    private final Invalidations owner;
    private final Map<Long, Tracker> trackers = new HashMap<>();
    /** In order of first read. The oldest keys are evicted when there are too many. */
    private final LinkedHashMap<ByteBuffer, Readers> readers = new LinkedHashMap<>();

    private final Map<byte[], Broadcast> broadcasts = new TreeMap<>(Arrays::compareUnsigned);
    /** Copy-on-write, because notifying a link may close its connection. */
    private List<Frontend> frontends = List.of();

    private final Set<Tracker> notified = new LinkedHashSet<>();
    private long bytes;
    private volatile int prefixes;
    private boolean sendScheduled;

    LoopTable(EventLoop loop, Invalidations owner) {
        this.loop = loop;
        this.owner = owner;
    }

    /** Ids of the connections that have read a key, ascending. */
    private static final class Readers {
        private final byte[] key;
        private long[] ids = new long[1];
        private int count;
        /** The time of the latest request or reply of any reader. */
        private long readNanos;

        Readers(byte[] key) {
            this.key = key;
        }

        /** Returns false if the ID is already present. */
        boolean add(long id) {
            int at = Arrays.binarySearch(ids, 0, count, id);
            if (at >= 0) {
                return false;
            }
            if (count == ids.length) {
                ids = Arrays.copyOf(ids, count * 2);
            }
            System.arraycopy(ids, -at - 1, ids, -at, count + at + 1);
            ids[-at - 1] = id;
            count++;
            return true;
        }
    }

    /**
     * The subscribers of a prefix, and the keys changed since the last send, each with the origin of its first change.
     */
    private record Broadcast(Set<Tracker> members, TreeMap<byte[], Long> changed) {
        Broadcast() {
            this(new LinkedHashSet<>(), new TreeMap<>(Arrays::compareUnsigned));
        }
    }

    /** Another process: the prefixes that its clients track, and its pending changes, which all have one origin. */
    private static final class Frontend {
        private final Tracker link;
        private final List<byte[]> prefixes;
        private List<byte[]> changed = new ArrayList<>();
        private long origin;

        Frontend(Tracker link, List<byte[]> prefixes) {
            this.link = link;
            this.prefixes = prefixes;
        }

        boolean wants(byte[] key) {
            for (byte[] prefix : prefixes) {
                if (begins(key, prefix)) {
                    return true;
                }
            }
            return false;
        }
    }

    private static boolean begins(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    // -- subscriptions ------------------------------------------------------------------------------------------

    /** Registers a tracking client; {@link #wantReads} or {@link #broadcast} selects what it tracks. */
    public void add(Tracker tracker) {
        if (trackers.put(tracker.id(), tracker) == null) {
            owner.countClients(1);
        }
    }

    /** Subscribes to all changes on behalf of a client whose reads are tracked. */
    public void wantReads() {
        owner.want(new byte[0]);
    }

    /** Reverts {@link #wantReads}. */
    public void unwantReads() {
        owner.unwant(new byte[0]);
    }

    /** Subscribes the client to all keys with a prefix. */
    public void broadcast(Tracker tracker, byte[] prefix) {
        broadcasts.computeIfAbsent(prefix, _ -> new Broadcast()).members.add(tracker);
        prefixes = broadcasts.size();
        owner.want(prefix);
    }

    /** Reverts {@link #broadcast}. */
    public void unbroadcast(Tracker tracker, byte[] prefix) {
        Broadcast of = broadcasts.get(prefix);
        if (of != null && of.members.remove(tracker)) {
            if (of.members.isEmpty()) {
                broadcasts.remove(prefix);
                prefixes = broadcasts.size();
            }
            owner.unwant(prefix);
        }
    }

    /**
     * Reverts {@link #add}. The client's keys may stay in the table until they change or no tracking client remains.
     */
    public void remove(Tracker tracker) {
        if (trackers.remove(tracker.id()) != null) {
            owner.countClients(-1);
        }
        if (trackers.isEmpty()) {
            forgetReaders();
        }
        notified.remove(tracker);
    }

    /** Subscribes the process behind a link to keys with these prefixes. An empty list unsubscribes it. */
    public void frontend(Tracker link, List<byte[]> wanted) {
        // First send the changes that are pending under its previous prefixes.
        frontends.stream().filter(frontend -> frontend.link.id() == link.id()).forEach(this::invalidate);
        List<Frontend> now = new ArrayList<>(frontends);
        if (now.removeIf(frontend -> frontend.link.id() == link.id())) {
            owner.countFrontends(-1);
        }
        if (!wanted.isEmpty()) {
            now.add(new Frontend(link, wanted));
            owner.countFrontends(1);
        }
        frontends = now;
    }

    /** Records that the client has requested a key's value, so that it is notified of the next change. */
    public void remember(Tracker tracker, byte[] key) {
        add(tracker, key);
        trim();
    }

    /** Evicts the oldest keys while there are too many, and notifies their readers. */
    void trim() {
        while (owner.isFull(readers.size(), bytes)) {
            invalidate(readers.firstEntry().getValue().key, 0, Long.MAX_VALUE);
        }
    }

    /** Returns whether the client will be notified of the next change of the key. */
    public boolean hasRead(Tracker tracker, byte[] key) {
        Readers of = readers.get(ByteBuffer.wrap(key));
        return of != null && Arrays.binarySearch(of.ids, 0, of.count, tracker.id()) >= 0;
    }

    private void add(Tracker tracker, byte[] key) {
        ByteBuffer name = ByteBuffer.wrap(key);
        Readers of = readers.get(name);
        if (of == null) {
            of = new Readers(key);
            readers.put(name, of);
            count(of, 1, 0);
        }
        of.readNanos = System.nanoTime();
        if (of.add(tracker.id())) {
            count(of, 0, 1);
        }
    }

    private void count(Readers of, long moreKeys, long moreReaders) {
        long moreBytes = moreKeys * (KEY_BYTES + of.key.length) + moreReaders * READER_BYTES;
        bytes += moreBytes;
        owner.count(moreKeys, moreReaders, moreBytes);
    }

    /**
     * Called when the client receives the value of a key that it requested.
     *
     * @param notified true if the key was invalidated meanwhile; that change may precede the value, so the client must
     *     also be notified of the next one
     */
    public void answered(Tracker tracker, byte[] key, boolean notified) {
        if (readers.containsKey(ByteBuffer.wrap(key))
                || notified && !owner.isFull(readers.size() + 1L, bytes + key.length)) {
            add(tracker, key);
        }
    }

    int prefixes() {
        return prefixes;
    }

    // -- changes ------------------------------------------------------------------------------------------------

    /**
     * @param sinceNanos a lower bound on the time of the change. A client that read later may have seen its result and
     *     stays tracked. Long.MAX_VALUE means that the change followed all reads.
     */
    void changed(List<byte[]> keys, long origin, long sinceNanos, boolean alsoFrontends) {
        for (byte[] key : keys) {
            if (!readers.isEmpty()) {
                invalidate(key, origin, sinceNanos);
            }
            broadcasts.forEach((prefix, broadcast) -> {
                if (begins(key, prefix)) {
                    broadcast.changed.putIfAbsent(key, origin);
                    scheduleSend();
                }
            });
            if (alsoFrontends && !frontends.isEmpty()) {
                frontends.forEach(frontend -> note(frontend, key, origin));
                scheduleSend();
            }
        }
    }

    private void invalidate(byte[] key, long origin, long sinceNanos) {
        Readers of = readers.get(ByteBuffer.wrap(key));
        if (of == null) {
            return;
        }
        if (sinceNanos == Long.MAX_VALUE || sinceNanos - of.readNanos > 0) {
            readers.remove(ByteBuffer.wrap(key));
            count(of, -1, -of.count);
        }
        invalidate(of, origin);
    }

    private void invalidate(Readers of, long origin) {
        for (int i = 0; i < of.count; i++) {
            Tracker tracker = trackers.get(of.ids[i]);
            if (tracker != null && tracker.remembers() && !tracker.ignores(origin)) {
                tracker.invalid(List.of(of.key), origin);
                notified.add(tracker);
            }
        }
    }

    private void note(Frontend frontend, byte[] key, long origin) {
        if (!frontend.wants(key)) {
            return;
        }
        if (frontend.origin != origin) {
            invalidate(frontend);
            frontend.origin = origin;
        }
        frontend.changed.add(key);
    }

    private void invalidate(Frontend frontend) {
        if (!frontend.changed.isEmpty()) {
            owner.sentToFrontends(frontend.changed.size());
            frontend.link.invalid(frontend.changed, frontend.origin);
            notified.add(frontend.link);
            frontend.changed = new ArrayList<>();
        }
    }

    /**
     * Invalidates each reader's keys individually: some clients (Lettuce) understand only that form, and cannot be
     * expected to anticipate the effects of a leader change. The readers stay in the table, because they may cache a
     * recent reply late.
     */
    void mayHaveMissed(boolean alsoFrontends) {
        List.copyOf(readers.values()).forEach(of -> invalidate(of, 0));
        invalidateAll(alsoFrontends);
    }

    void allChanged(boolean alsoFrontends) {
        forgetReaders();
        invalidateAll(alsoFrontends);
    }

    private void invalidateAll(boolean alsoFrontends) {
        broadcasts.values().forEach(broadcast -> broadcast.changed.clear());
        for (Tracker tracker : List.copyOf(trackers.values())) {
            tracker.allInvalid();
            notified.add(tracker);
        }
        if (alsoFrontends) {
            for (Frontend frontend : frontends) {
                frontend.link.allInvalid();
                notified.add(frontend.link);
            }
        }
    }

    private void forgetReaders() {
        readers.values().forEach(of -> count(of, -1, -of.count));
        readers.clear();
    }

    /** Flushes at the end of the event loop iteration, for callers that do not call {@link #send} themselves. */
    private void scheduleSend() {
        if (!sendScheduled) {
            sendScheduled = true;
            loop.execute(() -> {
                sendScheduled = false;
                send();
            });
        }
    }

    /** Delivers the collected changes and flushes all notified connections. */
    void send() {
        List.copyOf(broadcasts.values()).forEach(this::notifyMembers);
        frontends.forEach(this::invalidate);
        if (!notified.isEmpty()) {
            List<Tracker> all = List.copyOf(notified);
            notified.clear();
            all.forEach(Tracker::send);
        }
    }

    private void notifyMembers(Broadcast broadcast) {
        if (broadcast.changed.isEmpty()) {
            return;
        }
        List<byte[]> all = List.copyOf(broadcast.changed.keySet());
        for (Tracker tracker : List.copyOf(broadcast.members)) {
            List<byte[]> others = all;
            if (broadcast.changed.values().stream().anyMatch(tracker::ignores)) {
                others = all.stream()
                        .filter(key -> !tracker.ignores(broadcast.changed.getOrDefault(key, 0L)))
                        .toList();
            }
            if (!others.isEmpty()) {
                tracker.invalid(others, 0);
                notified.add(tracker);
            }
        }
        broadcast.changed.clear();
    }
}
