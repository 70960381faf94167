package dev.balsa.proxy.transaction;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.buffer.ClientHeap;
import dev.balsa.proxy.route.GroupCall;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The keys that a client watches, each with its group and the ID of its mark there. Owned by the client's loop. */
final class WatchedKeys {
    private static final int MAX = 65_536;
    /** The heap of a mark without its key. */
    private static final int MARK_BYTES = 120;

    private static final Comparator<Mark> BY_KEY =
            Comparator.comparingInt(Mark::database).thenComparing(Mark::key, Arrays::compare);

    private final List<Mark> marks = new ArrayList<>();
    private final Set<Mark> byKey = new TreeSet<>(BY_KEY);
    private final SortedSet<Integer> groups = new TreeSet<>();
    private final ClientHeap.Account heap;
    private List<Mark> asked = List.of();
    private long chargedBytes;
    private boolean closed;

    WatchedKeys(ClientHeap.Account heap) {
        this.heap = heap;
    }

    /** A key and the ID of its mark. ID 0 means no mark, for example during a slot migration, and counts as changed. */
    @SuppressWarnings("ArrayRecordComponent") // BY_KEY compares the bytes.
    private record Mark(int group, int database, byte[] key, long id) {}

    /** The group of the first watched key, or {@link SlotMap#NONE} if there is none. */
    int group() {
        return marks.isEmpty() ? SlotMap.NONE : marks.getFirst().group;
    }

    SortedSet<Integer> groups() {
        return new TreeSet<>(groups);
    }

    /** Returns whether any watched key belongs to another group. */
    boolean anyOutside(int group) {
        return groups.size() > (groups.contains(group) ? 1 : 0);
    }

    int size() {
        return marks.size();
    }

    boolean isEmpty() {
        return marks.isEmpty();
    }

    /** Returns the error for a WATCH that exceeds the limit of the client or of the process, or an empty string. */
    String refusal(Args watch) {
        if (marks.size() + watch.count() > MAX) {
            return "ERR too many keys are watched";
        }
        return heap.fits((long) MARK_BYTES * watch.count() + watch.end() - watch.start())
                ? ""
                : heap.refusal("watched keys", "watch fewer");
    }

    private void charge(long bytes) {
        if (bytes != 0 && !closed) {
            chargedBytes += bytes;
            heap.add(bytes);
        }
    }

    /** Called when the connection closes. A reply may still arrive, but it may also be lost. */
    void close() {
        charge(-chargedBytes);
        closed = true;
    }

    private static long bytesOf(List<Mark> all) {
        long bytes = 0;
        for (Mark mark : all) {
            bytes += MARK_BYTES + mark.key.length;
        }
        return bytes;
    }

    /** Returns the request that makes a group mark the keys of WATCH, or null if all are already watched. */
    @Nullable
    Args ask(int database, Args watch, int ofGroup) {
        List<Mark> wanted = new ArrayList<>();
        Set<Mark> seen = new TreeSet<>(BY_KEY);
        for (int i = 1; i < watch.count(); i++) {
            Mark mark = new Mark(ofGroup, database, watch.copy(i), 0);
            if (!byKey.contains(mark) && seen.add(mark)) {
                wanted.add(mark);
            }
        }
        if (wanted.isEmpty()) {
            return null;
        }
        charge(bytesOf(wanted) - bytesOf(asked));
        asked = wanted;
        RequestBuilder words = new RequestBuilder();
        wanted.forEach(one -> words.add(one.key));
        return words.request(InternalCommand.WATCH);
    }

    /** Marks the keys of the WATCH request {@code whole} one group at a time. {@code parts} has the keys by group. */
    void askEach(Router router, Pending whole, CommandIndex commands, SortedMap<Integer, Args> parts) {
        if (parts.isEmpty()) {
            byte[] ok = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
            whole.reply(ok, 0, ok.length);
            return;
        }
        int next = parts.firstKey();
        Args keys = parts.remove(next);
        Args request = keys == null ? null : ask(whole.database(), keys, next);
        CommandEntry entry = request == null ? null : commands.find(request);
        if (request == null || entry == null) {
            askEach(router, whole, commands, parts);
            return;
        }
        GroupCall.send(router, whole, next, entry, request, reply -> {
            marked(new String(reply, StandardCharsets.US_ASCII).split("\r\n"));
            askEach(router, whole, commands, parts);
        });
    }

    /** Records the marks that the group has set. {@code lines} are the lines of an array with one ID per key. */
    void marked(String[] lines) {
        for (int i = 0; i < asked.size(); i++) {
            Mark one = asked.get(i);
            long id = i + 1 < lines.length ? Long.parseLong(lines[i + 1].substring(1)) : 0;
            marks.add(new Mark(one.group, one.database, one.key, id));
            byKey.add(marks.getLast());
            groups.add(one.group);
        }
        asked = List.of();
    }

    /** Appends the number of watched keys, then each key with its mark. */
    void appendTo(RequestBuilder words) {
        words.add(Integer.toString(marks.size()));
        marks.forEach(mark -> append(mark, words));
    }

    private static void append(Mark mark, RequestBuilder words) {
        words.add(Integer.toString(mark.database));
        words.add(mark.key);
        words.add(Long.toString(mark.id));
    }

    /** Returns the request that makes a group release its marks. */
    Args release(int group) {
        RequestBuilder words = new RequestBuilder();
        marks.stream().filter(mark -> mark.group == group).forEach(mark -> append(mark, words));
        return words.request(InternalCommand.UNWATCH);
    }

    void clear() {
        charge(-chargedBytes);
        asked = List.of();
        marks.clear();
        byKey.clear();
        groups.clear();
    }
}
