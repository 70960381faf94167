package dev.balsa.node.psync;

import dev.balsa.proto.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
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
 * All groups write whole entries into one stream. A full copy consists of a view of each group, and views cannot be
 * opened in several loops simultaneously. So a group is held once its view is open: its effects are queued until all
 * views are open. The stream after that point is then exactly what the copy lacks:
 *
 *     group 0   a b |view| c d            held: c d
 *     group 1   e f g |view|
 *     stream    a e b f g | c d ...       the offset of the copy is at the bar
 */

/**
 * The replication backlog. Data is retained while a reader needs it, and up to {@code repl-backlog-size} for partial
 * resynchronization. Thread-safe (synchronized).
 */
final class ReplicationBacklog {
    /** The time for which the arrival of slots waits for their source's fence. It exceeds several elections. */
    static final int FENCE_TIMEOUT_SECONDS = 15;
    /** The hard limit on retained data, regardless of the configured limits. */
    private static final long HEAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

    private static final int PIECE_BYTES = 64 << 10;
    private static final int SPARE_PIECES_MAX = 16;
    private static final int ID_BYTES = 20;
    private static final byte[] PING = "*1\r\n$4\r\nPING\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final long MARKER_HELD = Long.MAX_VALUE;
    /**
     * The prefix of the PING argument that marks a consistent cut. It is followed by the milliseconds since the epoch
     * and each group's last index, {@code :0=18234,1=99120}.
     */
    public static final String MOMENT = "balsa:";

    private final List<StreamReader> followers = new CopyOnWriteArrayList<>();
    private final IdentityHashMap<Object, HeldEffects> held = new IdentityHashMap<>();
    /** By group, the highest migration attempt whose fence is in the stream. */
    private final Map<Integer, Long> fences = new HashMap<>();

    private final List<byte[]> pieces = new ArrayList<>();
    /** Pieces are reused, because the garbage collector would copy each new one. */
    private final List<byte[]> spare = new ArrayList<>();

    private final String idPrefix;
    private String id;
    private long first;
    private long end;
    private long ringBytes;
    /** The offset after the last marker that Redis ignores; {@link #MARKER_HELD} while that marker may be held. */
    private long redisFrom;

    private int generation;

    /** @param idPrefix the hex digits with which every ID of the stream begins */
    ReplicationBacklog(String idPrefix) {
        this.idPrefix = idPrefix;
        this.id = newId();
    }

    private String newId() {
        byte[] bytes = new byte[ID_BYTES];
        new SecureRandom().nextBytes(bytes);
        return idPrefix + HexFormat.of().formatHex(bytes).substring(idPrefix.length());
    }

    /** Sets the number of bytes retained for partial resynchronization. */
    synchronized void keep(long bytes) {
        ringBytes = Math.min(bytes, HEAP_BYTES_MAX);
    }

    List<StreamReader> followers() {
        return followers;
    }

    synchronized String id() {
        return id;
    }

    synchronized long end() {
        return end;
    }

    /** Returns a counter that each {@link #restart} increments. */
    synchronized int generation() {
        return generation;
    }

    // -- writing --------------------------------------------------------------------------------------------------

    /**
     * Appends the effects of an entry, which may be empty.
     *
     * @param writer the source of the effects, which may be held
     * @param before the index of the preceding entry
     */
    void append(Object writer, RespWriter effects, long before) {
        append(writer, effects, before, null);
    }

    /** @param ownershipTransfer the entry's part in a slot migration, if it has one */
    void append(Object writer, RespWriter effects, long before, @Nullable OwnershipTransfer ownershipTransfer) {
        boolean overflows = false;
        synchronized (this) {
            HeldEffects waiting = ownershipTransfer == null ? held.get(writer) : queue(writer);
            if (waiting == null) {
                add(effects.array(), effects.length());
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
            for (HeldEffects waiting : held.values()) {
                for (HeldEffects.Entry entry = waiting.poll(fences); entry != null; entry = waiting.poll(fences)) {
                    add(entry.effects(), entry.effects().length);
                    OwnershipTransfer ownershipTransfer = entry.ownershipTransfer();
                    if (ownershipTransfer != null) {
                        fences.merge(ownershipTransfer.group(), ownershipTransfer.fenced(), Math::max);
                        fenced = true;
                    }
                }
            }
        }
        held.values().removeIf(HeldEffects::isIdle);
        if (redisFrom == MARKER_HELD && held.isEmpty()) {
            redisFrom = end;
        }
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

    /** Drops the data that no reader needs, and disconnects readers that are too far behind. */
    private void forget() {
        long needed = end - ringBytes;
        for (StreamReader follower : List.copyOf(followers)) {
            long unread = end - follower.position();
            if (unread > HEAP_BYTES_MAX || follower.isTooFarBehind(unread)) {
                follower.cut(unread + " bytes of changes are pending, more than client-output-buffer-limit replica "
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
    }

    // -- the offset of a copy -------------------------------------------------------------------------------------

    /** Queues the writer's further effects until {@link #release}. */
    synchronized void hold(Object writer) {
        queue(writer).pause();
    }

    /** Assigns an index to the writer's last entry. */
    synchronized void assignIndex(Object writer, long index) {
        HeldEffects waiting = held.get(writer);
        if (waiting != null) {
            waiting.assignIndex(index);
        }
    }

    /** Releases all held writers. */
    synchronized void release() {
        held.values().forEach(waiting -> waiting.resume(Long.MAX_VALUE));
        drain();
        followers.forEach(StreamReader::wake);
    }

    /**
     * Like {@link #release}, but inserts the marker of a consistent cut.
     *
     * @param last for each writer, the last index before the cut; without one, all its held entries precede the cut
     * @param what the text that follows {@link #MOMENT}
     * @return the offset after the marker, or -1 if an entry before it still waits for a slot migration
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
        long marked = end;
        release();
        return marked;
    }

    private boolean awaitsOwnershipTransfer() {
        return held.values().stream().anyMatch(HeldEffects::awaitsOwnershipTransfer);
    }

    /**
     * Called every second. Restarts the stream if a fence is overdue. It never comes when a node replays the arrival of
     * slots from a group that has since been removed.
     */
    void tick() {
        int seconds = 0;
        synchronized (this) {
            for (HeldEffects waiting : held.values()) {
                seconds = Math.max(seconds, waiting.tick());
            }
        }
        if (seconds > FENCE_TIMEOUT_SECONDS) {
            restart("the source of a slot migration is missing or stalled on this node");
        }
    }

    /** Returns whether some effects of the writer are not in the stream yet. */
    synchronized boolean holdsEffectsOf(Object writer) {
        return held.containsKey(writer);
    }

    /** Returns a range of the stream, which must still be retained. */
    synchronized byte[] copy(long from, long to) {
        ByteBuf into = Unpooled.buffer((int) (to - from));
        read(from, into, (int) (to - from));
        return Arrays.copyOf(into.array(), into.readableBytes());
    }

    /**
     * Like {@link #release}, but first attaches the readers that wait for a copy at the current offset.
     *
     * @param since the generation in which the first view was taken
     * @return the offset, or -1 if the stream has restarted since then, effects wait for a slot migration, or a marker
     *         that Redis ignores would follow the copy
     */
    synchronized long release(Collection<StreamReader> waiting, int since) {
        long place = end;
        // Effects that wait for an ownership transfer are already in the views, and would be applied twice.
        boolean exact = since == generation
                && !awaitsOwnershipTransfer()
                && (place >= redisFrom || waiting.stream().allMatch(StreamReader::takesChanges));
        if (exact) {
            waiting.forEach(follower -> follower.startsAt(place));
            followers.addAll(waiting);
        }
        release();
        return exact ? place : -1;
    }

    // -- reading --------------------------------------------------------------------------------------------------

    /** Reads at most {@code most} bytes at offset {@code from}, and returns their number. */
    synchronized int read(long from, ByteBuf into, int most) {
        if (from < first) {
            // The reader has been disconnected and has not noticed yet.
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

    /** Attempts a partial resynchronization. Returns false if the offset is not retained or the ID differs. */
    synchronized boolean tryResume(StreamReader follower, String of, long place) {
        boolean here = of.equals(id)
                && place >= (follower.takesChanges() ? first : Math.max(first, redisFrom))
                && place <= end;
        if (here) {
            follower.startsAt(place);
            followers.add(follower);
        }
        return here;
    }

    /** Returns whether a reader that disconnected at {@code place} could still resume. */
    synchronized boolean has(long place) {
        return place >= first && end - place <= ringBytes;
    }

    void remove(StreamReader follower) {
        followers.remove(follower);
    }

    /** Forces a full copy on all Redis replicas, for example because of a marker that Redis ignores. */
    synchronized void cutRedisFollowers(String why) {
        List<StreamReader> lost =
                followers.stream().filter(follower -> !follower.takesChanges()).toList();
        followers.removeAll(lost);
        lost.forEach(follower -> follower.cut(why));
        // They may have received everything up to here, but never this command, so they cannot resume.
        add(PING, PING.length);
        redisFrom = held.isEmpty() ? end : MARKER_HELD;
    }

    /** Starts a new stream because the old one no longer matches the data. All readers need a new full copy. */
    void restart(String why) {
        List<StreamReader> all;
        synchronized (this) {
            generation++;
            id = newId();
            pieces.clear();
            // No reader needs these effects any more, but later ownership transfers may wait for their fences.
            held.values().forEach(waiting -> waiting.discard(fences));
            held.values().removeIf(HeldEffects::isIdle);
            first = end;
            all = List.copyOf(followers);
            followers.clear();
        }
        all.forEach(follower -> follower.cut(why));
    }
}
