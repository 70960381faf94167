package dev.balsa.node.backup.origin;

import dev.balsa.node.backup.GapException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the changes of each group from any replica, and merges them by log time into one stream. An entry that takes
 * slots over follows the entry that fenced them in their source, whatever the clocks say. Used by one thread.
 */
final class GroupStreams {
    /** If one replica has lost the changes, the others get this many attempts to respond. */
    private static final int ATTEMPTS_MAX = 15;

    private final BackupCluster cluster;
    private final Map<Integer, BackupPeer> lastUsed = new HashMap<>();
    private String failedAt = "";
    private int attempts;

    GroupStreams(BackupCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Writes the changes between two cuts, and returns the log time of each group at the second.
     *
     * @param logTimes those at the first cut, as far as they are known
     * @param verify whether the groups without changes must confirm their log times too
     */
    SortedMap<Integer, Long> write(
            Map<Integer, Long> from,
            Map<Integer, Long> to,
            Map<Integer, Long> logTimes,
            boolean verify,
            OutputStream into)
            throws IOException {
        SortedMap<Integer, Cursor> cursors = new TreeMap<>();
        for (int group : new TreeSet<>(
                Stream.concat(from.keySet().stream(), to.keySet().stream()).toList())) {
            // A group that was added starts at 0, and one that was removed is read to its end.
            Cursor cursor = new Cursor(
                    group, from.getOrDefault(group, 0L), to.getOrDefault(group, Long.MAX_VALUE), logTimes.get(group));
            if (verify || cursor.logMillis == null) {
                cursor.fetch();
            }
            cursor.advance();
            cursors.put(group, cursor);
        }
        for (Cursor cursor = earliest(cursors); cursor != null; cursor = earliest(cursors)) {
            Objects.requireNonNull(cursor.next).writeCommands(into);
            cursor.advance();
        }
        SortedMap<Integer, Long> reached = new TreeMap<>();
        for (Cursor cursor : cursors.values()) {
            if (cursor.next != null) {
                throw new GapException(
                        "group " + cursor.group + " has received slots from a group whose changes are unknown");
            }
            reached.put(cursor.group, Objects.requireNonNull(cursor.logMillis));
        }
        reached.keySet().retainAll(to.keySet());
        return reached;
    }

    private static @Nullable Cursor earliest(Map<Integer, Cursor> cursors) {
        Cursor earliest = null;
        long millis = Long.MAX_VALUE;
        for (Cursor cursor : cursors.values()) {
            GroupChange change = cursor.next;
            if (change != null && change.logMillis() < millis && isReady(change, cursors)) {
                earliest = cursor;
                millis = change.logMillis();
            }
        }
        return earliest;
    }

    /** The cut is consistent, so a source without further changes has passed the fence. */
    private static boolean isReady(GroupChange change, Map<Integer, Cursor> cursors) {
        for (Map.Entry<Integer, Long> awaited : change.awaited().entrySet()) {
            Cursor source = cursors.get(awaited.getKey());
            if (awaited.getValue() > 0
                    && (source == null || source.next != null && source.next.fencedBefore() < awaited.getValue())) {
                return false;
            }
        }
        return true;
    }

    private ChangeBuffer.Batch read(int group, long after, long until) throws IOException {
        List<BackupPeer> peers = new ArrayList<>(cluster.peers(group));
        peers.sort(Comparator.comparing(peer -> !peer.equals(lastUsed.get(group))));
        IOException failure = null;
        boolean lost = false;
        for (BackupPeer peer : peers) {
            try {
                ChangeBuffer.Batch batch = peer.changes(group, after, until);
                if (batch != null) {
                    // A failure can take a timeout, so the next read avoids it. Otherwise the nearest replica is tried.
                    if (failure != null) {
                        lastUsed.put(group, peer);
                    }
                    return batch;
                }
                lost = true;
            } catch (IOException e) {
                failure = e;
            }
        }
        String place = group + " " + after;
        attempts = place.equals(failedAt) ? attempts + 1 : 1;
        failedAt = place;
        if (failure == null || lost && attempts > ATTEMPTS_MAX) {
            throw new GapException("no replica of group " + group + " has buffered the changes after index " + after);
        }
        throw new IOException("the changes of group " + group + " are unavailable: " + failure.getMessage(), failure);
    }

    private final class Cursor {
        private final int group;
        private final long until;
        private long fetched;
        private @Nullable Long logMillis;
        private ByteBuffer changes = ByteBuffer.allocate(0);
        private @Nullable GroupChange next;

        Cursor(int group, long after, long until, @Nullable Long logMillis) {
            this.group = group;
            this.fetched = after;
            this.until = until;
            this.logMillis = logMillis;
        }

        void fetch() throws IOException {
            ChangeBuffer.Batch batch = read(group, fetched, until);
            if (logMillis != null && logMillis != batch.logMillis()) {
                throw new GapException(
                        "the log of group " + group + " differs from the archived one at index " + fetched);
            }
            logMillis = batch.logMillis();
            fetched = batch.last();
            changes = batch.changes();
        }

        void advance() throws IOException {
            while (!changes.hasRemaining() && fetched < until) {
                fetch();
            }
            next = changes.hasRemaining() ? GroupChange.decode(changes) : null;
            if (next != null) {
                logMillis = next.logMillis();
            }
        }
    }
}
