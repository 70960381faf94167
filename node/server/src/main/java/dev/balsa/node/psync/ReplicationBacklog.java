package dev.balsa.node.psync;

import dev.balsa.proto.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/*
 * All groups write into one stream, whole entries at a time. A copy of everything is a view of each group, and views
 * cannot be taken in several loops at once. So a group that has given its view is held: what it writes waits until all
 * have given theirs. Then the stream behind that point is what the copy lacks, and has nothing that is in it:
 *
 *     group 0   a b |view| c d            held: c d
 *     group 1   e f g |view|
 *     stream    a e b f g | c d ...       the copy goes with the place of the bar
 */

/**
 * What followers are sent, kept as long as one of them needs it, and beyond that as much as {@code repl-backlog-size}
 * says for those who come back. Thread-safe by its lock.
 */
final class ReplicationBacklog {
    /** More than that of the heap is never kept, whatever the limits say. */
    private static final long HEAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;
    private static final int PIECE_BYTES = 64 << 10;
    private static final int SPARE_PIECES_MAX = 16;
    private static final int ID_BYTES = 20;
    /**
     * What a PING says that stands behind the state of a moment: milliseconds since 1970 follow, and then of each group
     * the last entry, {@code :0=18234,1=99120}.
     */
    public static final String MOMENT = "balsa:";

    private final List<StreamReader> followers = new CopyOnWriteArrayList<>();
    private final IdentityHashMap<Object, HeldEffects> held = new IdentityHashMap<>();
    /** By group, the highest migration attempt whose fence is in the stream. */
    private final Map<Integer, Long> fences = new HashMap<>();
    private final EntryPlaces places = new EntryPlaces();
    private final List<byte[]> pieces = new ArrayList<>();
    /** Pieces are used again: the collector would copy each new one. */
    private final List<byte[]> spare = new ArrayList<>();
    private String id = newId();
    private long first;
    private long end;
    private long ringBytes;
    private long marked;
    private long redisFrom;
    private int generation;
    private volatile boolean stoodBy;

    private static String newId() {
        byte[] bytes = new byte[ID_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Keeps so much for those who come back. */
    synchronized void keep(long bytes) {
        ringBytes = Math.min(bytes, HEAP_BYTES_MAX);
    }

    /** Those who read it. */
    List<StreamReader> followers() {
        return followers;
    }

    synchronized String id() {
        return id;
    }

    synchronized long end() {
        return end;
    }

    /** Whether each entry is to be understood by itself. */
    boolean isStoodBy() {
        return stoodBy;
    }

    void standBy(boolean wanted) {
        stoodBy = wanted;
    }

    /** Grows with each {@link #restart}. */
    synchronized int generation() {
        return generation;
    }

    // -- writing --------------------------------------------------------------------------------------------------

    /**
     * Takes what an entry did, maybe nothing.
     *
     * @param writer who may be held
     * @param before index of the entry before it
     */
    void append(Object writer, RespWriter effects, long before) {
        append(writer, effects, before, null);
    }

    /** @param ownershipTransfer the entry's part in a slot migration, if it has one */
    void append(Object writer, RespWriter effects, long before, @Nullable OwnershipTransfer ownershipTransfer) {
        boolean overflows = false;
        synchronized (this) {
            places.assignIndex(writer, before);
            HeldEffects waiting = ownershipTransfer == null ? held.get(writer) : queue(writer);
            if (waiting == null) {
                long from = end;
                add(effects.array(), effects.length());
                places.add(writer, from, end, Long.MAX_VALUE);
            } else {
                waiting.add(effects, before, ownershipTransfer);
                drain();
                overflows = waiting.awaitsOwnershipTransfer() && waiting.bytes() > HEAP_BYTES_MAX;
            }
        }
        if (overflows) {
            restart("the source of a slot migration lags too far behind on this node");
        } else if (effects.length() > 0 || ownershipTransfer != null) {
            followers.forEach(StreamReader::wake);
        }
    }

    private HeldEffects queue(Object writer) {
        return held.computeIfAbsent(writer, _ -> new HeldEffects());
    }

    /** Moves every entry that need not wait into the stream. */
    private void drain() {
        for (boolean fenced = true; fenced; ) {
            fenced = false;
            for (Map.Entry<Object, HeldEffects> queue : held.entrySet()) {
                HeldEffects waiting = queue.getValue();
                for (HeldEffects.Entry entry = waiting.poll(fences); entry != null; entry = waiting.poll(fences)) {
                    long from = end;
                    add(entry.effects(), entry.effects().length);
                    places.add(queue.getKey(), from, end, entry.index());
                    OwnershipTransfer ownershipTransfer = entry.ownershipTransfer();
                    if (ownershipTransfer != null) {
                        fences.merge(ownershipTransfer.group(), ownershipTransfer.fenced(), Math::max);
                        fenced = true;
                    }
                }
            }
        }
        held.values().removeIf(HeldEffects::isIdle);
    }

    private void add(byte[] bytes, int length) {
        int at = 0;
        while (at < length) {
            int filled = (int) ((end - first) % PIECE_BYTES);
            if (filled == 0 && end - first == (long) pieces.size() * PIECE_BYTES) {
                forget();
                pieces.add(spare.isEmpty() ? new byte[PIECE_BYTES] : spare.removeLast());
            }
            int count = Math.min(length - at, PIECE_BYTES - filled);
            System.arraycopy(bytes, at, pieces.getLast(), filled, count);
            at += count;
            end += count;
        }
    }

    /** Drops what nobody needs; who needs too much is cut. */
    private void forget() {
        long needed = end - ringBytes;
        for (StreamReader follower : List.copyOf(followers)) {
            long unread = end - follower.position();
            if (unread > HEAP_BYTES_MAX || follower.isTooFarBehind(unread)) {
                follower.cut(unread + " bytes of changes wait for it, more than client-output-buffer-limit replica "
                        + "or a quarter of the heap allows");
                followers.remove(follower);
            } else {
                needed = Math.min(needed, follower.position());
            }
        }
        int dropped = (int) Math.min(pieces.size(), Math.max(0, needed - first) / PIECE_BYTES);
        spare.addAll(pieces.subList(0, Math.min(dropped, SPARE_PIECES_MAX - spare.size())));
        pieces.subList(0, dropped).clear();
        first += (long) dropped * PIECE_BYTES;
        places.forget(first);
    }

    // -- the place of a copy --------------------------------------------------------------------------------------

    /** All that the writer does behind this entry comes here. */
    synchronized void begin(Object writer, long index) {
        places.begin(writer, index);
    }

    /**
     * What writers did behind these entries. The reader reads on from there.
     *
     * @return null if some of it is not here
     */
    synchronized byte @Nullable [] after(Map<Object, Long> last, StreamReader reader) {
        List<EntryPlaces.Place> behind = held.isEmpty() ? places.after(last) : null;
        if (behind == null) {
            return null;
        }
        ByteBuf all = Unpooled.buffer();
        for (EntryPlaces.Place place : behind) {
            read(place.from(), all, (int) (place.to() - place.from()));
        }
        reader.startsAt(end);
        followers.add(reader);
        return Arrays.copyOf(all.array(), all.readableBytes());
    }

    /** What the writer appends from now on waits for {@link #release}. */
    synchronized void hold(Object writer) {
        queue(writer).pause();
    }

    /** The entry that the writer has told of last has this index. */
    synchronized void assignIndex(Object writer, long index) {
        places.assignIndex(writer, index);
        HeldEffects waiting = held.get(writer);
        if (waiting != null) {
            waiting.assignIndex(index);
        }
    }

    /** Nobody is held any longer. */
    synchronized void release() {
        held.values().forEach(waiting -> waiting.resume(Long.MAX_VALUE));
        drain();
        followers.forEach(StreamReader::wake);
    }

    /**
     * As {@link #release}; in between the stream says that what is before is the state of a moment.
     *
     * @param last indexes up to which the writers' entries are before it; none: all that is held
     * @param what it says, behind {@link #MOMENT}
     * @return the place behind, or -1 if an entry before it still waits for a slot migration
     */
    synchronized long mark(Map<Object, Long> last, String what) {
        held.forEach((writer, waiting) -> waiting.resume(last.getOrDefault(writer, Long.MAX_VALUE)));
        drain();
        if (awaitsOwnershipTransfer()) {
            release();
            return -1;
        }
        RespWriter text = new RespWriter(64);
        text.array(2);
        text.bulk("PING");
        text.bulk(MOMENT + what);
        add(text.array(), text.length());
        marked = end;
        release();
        return marked;
    }

    private boolean awaitsOwnershipTransfer() {
        return held.values().stream().anyMatch(HeldEffects::awaitsOwnershipTransfer);
    }

    /** Whether some effects of the writer are not in the stream yet. */
    synchronized boolean holdsEffectsOf(Object writer) {
        return held.containsKey(writer);
    }

    /** Whether something was written since the last {@link #mark}. */
    synchronized boolean isUnmarked() {
        return end > marked || !held.isEmpty();
    }

    /** A part of the stream that somebody still needs. */
    synchronized byte[] copy(long from, long to) {
        ByteBuf into = Unpooled.buffer((int) (to - from));
        read(from, into, (int) (to - from));
        return Arrays.copyOf(into.array(), into.readableBytes());
    }

    /**
     * As {@link #release}; those who wait for a copy read on from here.
     *
     * @param since the generation in which the first view was taken
     * @return the place, or -1 if the stream was begun anew since then
     */
    synchronized long release(Collection<StreamReader> waiting, int since) {
        long place = end;
        // Effects that wait for a handover are in the views already, and would be applied twice.
        boolean exact = since == generation && !awaitsOwnershipTransfer();
        if (exact) {
            waiting.forEach(follower -> follower.startsAt(place));
            followers.addAll(waiting);
        }
        release();
        return exact ? place : -1;
    }

    // -- reading --------------------------------------------------------------------------------------------------

    /** Copies what is there from {@code from} on, at most {@code most} bytes; returns how many. */
    synchronized int read(long from, ByteBuf into, int most) {
        if (from < first) {
            // It was cut, and has not heard so yet.
            return 0;
        }
        int count = (int) Math.min(most, end - from);
        for (int done = 0; done < count; ) {
            long at = from + done - first;
            int offset = (int) (at % PIECE_BYTES);
            int length = Math.min(count - done, PIECE_BYTES - offset);
            into.writeBytes(pieces.get((int) (at / PIECE_BYTES)), offset, length);
            done += length;
        }
        return count;
    }

    /** Has one who was away read on where he was; false if that is not here any more, or was another stream. */
    synchronized boolean goesOn(StreamReader follower, String of, long place) {
        boolean here = of.equals(id) && place >= (follower.takesChanges() ? first : Math.max(first, redisFrom))
                && place <= end;
        if (here) {
            follower.startsAt(place);
            followers.add(follower);
        }
        return here;
    }

    /** Whether one who left at {@code place} could still go on. */
    synchronized boolean has(long place) {
        return place >= first && end - place <= ringBytes;
    }

    void remove(StreamReader follower) {
        followers.remove(follower);
    }

    /** The stream has, or is about to get, a marker that a Redis ignores: each Redis needs a new copy. */
    void cutRedisFollowers(String why) {
        List<StreamReader> lost;
        synchronized (this) {
            redisFrom = held.isEmpty() ? end : end + 1;
            lost = followers.stream().filter(follower -> !follower.takesChanges()).toList();
            followers.removeAll(lost);
        }
        lost.forEach(follower -> follower.cut(why));
    }

    /** What was written is not what has become of the data: all begin with a new copy. */
    void restart(String why) {
        List<StreamReader> all;
        synchronized (this) {
            generation++;
            id = newId();
            pieces.clear();
            places.clear();
            // No follower reads these effects any more, but later handovers may wait for their fences.
            held.values().forEach(waiting -> waiting.discard(fences));
            held.values().removeIf(HeldEffects::isIdle);
            first = end;
            all = List.copyOf(followers);
            followers.clear();
        }
        all.forEach(follower -> follower.cut(why));
    }
}
