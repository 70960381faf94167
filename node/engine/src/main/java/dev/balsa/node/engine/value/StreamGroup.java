package dev.balsa.node.engine.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/*
 *     pending     ID -> delivery time, delivery count, consumer number     for the whole group
 *     byNumber    consumer number -> consumer and its own IDs              free numbers are reused
 *     order       numbers sorted by consumer name
 *
 * Each pending ID is stored twice, in the group and in its consumer, so that each can be traversed by ID independently.
 * Under a view, the group object and each consumer object are copied before their first change; both share their
 * IdMap's chunks until those are changed. Consumer numbers are local to the replica and appear in no reply or file.
 */

/** A consumer group of a stream. Owned by the engine thread. */
public final class StreamGroup {
    /** The value of an unknown entries-read counter. */
    public static final long UNKNOWN = -1;

    /** The heap for each entry that {@link #idleSince} selects. A released entry reserves it for snapshots. */
    public static final long SORTED_BYTES = 96;

    static final long OBJECT_BYTES = 160;
    private static final int DELIVERED_AT = 0;
    private static final int DELIVERIES = 1;
    private static final int CONSUMER = 2;
    private static final int NO_CONSUMER = -1;

    /** The consumer of an entry that XNACK has released. Its DELIVERED_AT holds the number of the release. */
    private static final int RELEASED = -2;

    final long epoch;
    private final ValueSpace space;
    private final byte[] name;
    private final IdMap pending;
    private StreamId last;
    private long entriesRead;
    private @Nullable StreamConsumer[] byNumber;
    private int[] order;
    private int size;

    /** The number of pending entries without a consumer, and the total number of releases. */
    private long releasedCount;

    private long releases;

    StreamGroup(ValueSpace space, byte[] name, StreamId last, long entriesRead) {
        this(space, name, last, entriesRead, new IdMap(space, 3), new StreamConsumer[1], new int[1], 0);
    }

    private StreamGroup(
            ValueSpace space,
            byte[] name,
            StreamId last,
            long entriesRead,
            IdMap pending,
            @Nullable StreamConsumer[] byNumber,
            int[] order,
            int size) {
        epoch = space.epoch();
        this.space = space;
        this.name = name;
        this.last = last;
        this.entriesRead = entriesRead;
        this.pending = pending;
        this.byNumber = byNumber;
        this.order = order;
        this.size = size;
    }

    StreamGroup fork(ValueSpace to) {
        return withReleases(
                new StreamGroup(to, name, last, entriesRead, pending.fork(to), byNumber.clone(), order.clone(), size));
    }

    private StreamGroup withReleases(StreamGroup twin) {
        twin.releasedCount = releasedCount;
        twin.releases = releases;
        return twin;
    }

    StreamGroup copy() {
        @Nullable StreamConsumer[] consumers = new StreamConsumer[byNumber.length];
        for (int i = 0; i < size; i++) {
            StreamConsumer consumer = consumer(i);
            consumers[consumer.number] = consumer.copy(space);
        }
        return withReleases(new StreamGroup(
                space.whole(), name, last, entriesRead, pending.copy(), consumers, order.clone(), size));
    }

    /** Frees the pending entries; the group must not be used afterwards. */
    void release() {
        pending.release();
        for (int i = 0; i < size; i++) {
            consumerForWrite(i).pending().release();
        }
    }

    /** The size of everything except the IdMaps, which do their own accounting. */
    long objectBytes() {
        long bytes = OBJECT_BYTES + name.length + releasedCount * SORTED_BYTES;
        for (int i = 0; i < size; i++) {
            bytes += StreamConsumer.OBJECT_BYTES + consumer(i).name().length;
        }
        return bytes;
    }

    long mapBytes() {
        long bytes = pending.memoryBytes();
        for (int i = 0; i < size; i++) {
            bytes += consumer(i).pending().memoryBytes();
        }
        return bytes;
    }

    /** The name; must not be modified. */
    public byte[] name() {
        return name;
    }

    /** The highest id that was delivered. */
    public StreamId last() {
        return last;
    }

    /** Sets the id after which entries are to be delivered. */
    public void last(StreamId id) {
        last = id;
    }

    /** The number of entries that the group has read since the stream began, or {@link #UNKNOWN}. */
    public long entriesRead() {
        return entriesRead;
    }

    public void entriesRead(long count) {
        entriesRead = count;
    }

    // -- consumers ----------------------------------------------------------------------------------------------

    public int consumers() {
        return size;
    }

    /** The {@code i}-th consumer by name. */
    public StreamConsumer consumer(int i) {
        return consumerAt(order[i]);
    }

    /** The index of the named consumer, or -1 minus its insertion point. */
    public int findConsumer(byte[] array, int offset, int length) {
        return Stream.find(size, i -> consumer(i).name(), array, offset, length);
    }

    /** Returns the {@code i}-th consumer for writing. */
    public StreamConsumer consumerForWrite(int i) {
        return forWrite(order[i]);
    }

    /** Adds and returns a consumer; {@code missing} is the negative result of {@link #findConsumer}. */
    public StreamConsumer addConsumer(int missing, byte[] consumerName, long seenMillis, long activeMillis) {
        int number = 0;
        while (number < byNumber.length && byNumber[number] != null) {
            number++;
        }
        if (size == order.length) {
            byNumber = Arrays.copyOf(byNumber, size * 2);
            order = Arrays.copyOf(order, size * 2);
        }
        StreamConsumer consumer = new StreamConsumer(space, number, consumerName, seenMillis, activeMillis);
        int at = -1 - missing;
        System.arraycopy(order, at, order, at + 1, size - at);
        order[at] = number;
        byNumber[number] = consumer;
        size++;
        space.heapChanged(StreamConsumer.OBJECT_BYTES + consumerName.length);
        return consumer;
    }

    /** Removes the {@code i}-th consumer and all its pending entries. */
    public void removeConsumer(int i) {
        StreamConsumer consumer = consumerForWrite(i);
        IdMap ids = consumer.pending();
        for (long place = ids.first(); place != IdMap.NONE; place = ids.next(place)) {
            pending.remove(pending.find(ids.ms(place), ids.seq(place)));
        }
        ids.release();
        space.heapChanged(-StreamConsumer.OBJECT_BYTES - consumer.name().length);
        byNumber[consumer.number] = null;
        size--;
        System.arraycopy(order, i + 1, order, i, size - i);
    }

    private StreamConsumer forWrite(int number) {
        StreamConsumer consumer = consumerAt(number);
        if (space.mustCopy(consumer.epoch)) {
            consumer = consumer.fork(space);
            byNumber[number] = consumer;
        }
        return consumer;
    }

    private StreamConsumer consumerAt(int number) {
        StreamConsumer consumer = byNumber[number];
        if (consumer == null) {
            throw new IllegalStateException("No consumer has number " + number);
        }
        return consumer;
    }

    // -- pending entries ----------------------------------------------------------------------------------------

    /** The IDs that were delivered and not acknowledged. The methods below return the details of each. */
    public IdMap pending() {
        return pending;
    }

    /** The last delivery time of a pending entry, in Unix milliseconds. */
    public long deliveredAt(long place) {
        return isReleased(place) ? 0 : pending.get(place, DELIVERED_AT);
    }

    public long deliveries(long place) {
        return pending.get(place, DELIVERIES);
    }

    /** Returns the name of the consumer that has a pending entry; it is empty if the entry is released. */
    public byte[] ownerName(long place) {
        return isReleased(place)
                ? new byte[0]
                : consumerAt((int) pending.get(place, CONSUMER)).name();
    }

    /** True if a pending entry belongs to no consumer, so that any consumer may claim it immediately. */
    public boolean isReleased(long place) {
        return pending.get(place, CONSUMER) == RELEASED;
    }

    public long releasedCount() {
        return releasedCount;
    }

    /** Returns the released entries in the order of their release. */
    public List<StreamId> released() {
        return releasedCount == 0 ? List.of() : idleSince(Long.MIN_VALUE, releasedCount, _ -> true);
    }

    /**
     * Returns at most {@code limit} pending entries that are released or were delivered no later than {@code millis}:
     * the released ones first, then by delivery time and ID. It reads all pending entries.
     */
    public List<StreamId> idleSince(long millis, long limit, Predicate<StreamId> wanted) {
        record Idle(long rank, StreamId id) {}
        TreeSet<Idle> oldest =
                new TreeSet<>(Comparator.comparingLong(Idle::rank).thenComparing(Idle::id));
        for (long place = pending.first(); place != IdMap.NONE; place = pending.next(place)) {
            long rank = pending.get(place, DELIVERED_AT) + (isReleased(place) ? Long.MIN_VALUE : 0);
            if ((isReleased(place) || rank <= millis)
                    && (oldest.size() < limit || rank < oldest.last().rank())) {
                StreamId id = new StreamId(pending.ms(place), pending.seq(place));
                if (wanted.test(id) && oldest.add(new Idle(rank, id)) && oldest.size() > limit) {
                    oldest.pollLast();
                }
            }
        }
        List<StreamId> ids = new ArrayList<>();
        oldest.forEach(idle -> ids.add(idle.id()));
        return ids;
    }

    /** Returns the earliest delivery time after {@code millis}, or Long.MAX_VALUE. It reads all pending entries. */
    public long firstDeliveryAfter(long millis) {
        long first = Long.MAX_VALUE;
        for (long place = pending.first(); place != IdMap.NONE; place = pending.next(place)) {
            long delivered = pending.get(place, DELIVERED_AT);
            first = delivered > millis && !isReleased(place) ? Math.min(first, delivered) : first;
        }
        return first;
    }

    /** Releases a pending entry from its consumer. */
    public void release(long place, long deliveries) {
        disown(place);
        pending.set(place, CONSUMER, RELEASED);
        delivered(place, ++releases, deliveries);
        releasedCount++;
        space.heapChanged(SORTED_BYTES);
    }

    private void disown(long place) {
        int number = (int) pending.get(place, CONSUMER);
        if (number == RELEASED) {
            releasedCount--;
            space.heapChanged(-SORTED_BYTES);
        } else if (number != NO_CONSUMER) {
            IdMap ids = forWrite(number).pending();
            ids.remove(ids.find(pending.ms(place), pending.seq(place)));
        }
    }

    /** Records a delivery of a pending entry. */
    public void delivered(long place, long millis, long deliveries) {
        pending.set(place, DELIVERED_AT, millis);
        pending.set(place, DELIVERIES, deliveries);
    }

    /** Adds a new pending ID for a consumer, which must have been obtained for writing. */
    public long add(StreamConsumer consumer, long ms, long seq, long millis, long deliveries) {
        long place = pending.insert(ms, seq);
        delivered(place, millis, deliveries);
        pending.set(place, CONSUMER, consumer.number);
        consumer.pending().insert(ms, seq);
        return place;
    }

    /** Adds a pending ID whose consumer {@link #restoreOwner} sets later; false if it is already pending. */
    public boolean restore(StreamId id, long millis, long deliveries) {
        if (pending.find(id.ms(), id.seq()) != IdMap.NONE) {
            return false;
        }
        long place = pending.insert(id.ms(), id.seq());
        delivered(place, millis, deliveries);
        pending.set(place, CONSUMER, NO_CONSUMER);
        return true;
    }

    /** Sets the consumer of a restored ID; false if the ID is not pending or belongs to another consumer. */
    public boolean restoreOwner(StreamId id, StreamConsumer consumer) {
        long place = pending.find(id.ms(), id.seq());
        if (place == IdMap.NONE || pending.get(place, CONSUMER) != NO_CONSUMER) {
            return false;
        }
        pending.set(place, CONSUMER, consumer.number);
        consumer.pending().insert(id.ms(), id.seq());
        return true;
    }

    /** Releases a restored id; false if it is not pending, or has a consumer. */
    public boolean restoreReleased(StreamId id) {
        long place = pending.find(id.ms(), id.seq());
        if (place == IdMap.NONE || pending.get(place, CONSUMER) != NO_CONSUMER) {
            return false;
        }
        release(place, deliveries(place));
        return true;
    }

    /** Removes restored IDs that have no consumer. */
    public void removeUnowned() {
        long place = pending.first();
        while (place != IdMap.NONE) {
            long ms = pending.ms(place);
            long seq = pending.seq(place);
            long next = pending.next(place);
            if (pending.get(place, CONSUMER) == NO_CONSUMER) {
                long nextMs = next == IdMap.NONE ? 0 : pending.ms(next);
                long nextSeq = next == IdMap.NONE ? 0 : pending.seq(next);
                pending.remove(pending.find(ms, seq));
                next = next == IdMap.NONE ? next : pending.find(nextMs, nextSeq);
            }
            place = next;
        }
    }

    /** Assigns a pending entry to a consumer, which must have been obtained for writing. */
    public void give(long place, StreamConsumer consumer) {
        int before = (int) pending.get(place, CONSUMER);
        if (before != consumer.number) {
            disown(place);
            pending.set(place, CONSUMER, consumer.number);
            consumer.pending().insert(pending.ms(place), pending.seq(place));
        }
    }

    /** Removes a pending entry from the group and from its consumer. */
    public void remove(long place) {
        disown(place);
        pending.remove(place);
    }

    /** Removes an ID from the pending entries; false if it is not pending. */
    public boolean acknowledge(long ms, long seq) {
        long place = pending.find(ms, seq);
        if (place == IdMap.NONE) {
            return false;
        }
        remove(place);
        return true;
    }
}
