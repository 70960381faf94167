package dev.balsa.node.backup;

import dev.balsa.node.aof.AofReader;
import dev.balsa.node.aof.SlotsEmptied;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds where a log must end: after the last recovery point up to a time, or before a command. Single use. */
final class CutSearch {
    static final long END_OF_LOG = Long.MAX_VALUE;

    /** The parts of one command in several groups are at most this many recovery points apart. */
    private static final int POINTS_APART_MAX = 1;

    private final long untilMillis;
    private final List<String> before;
    private final List<SlotsEmptied> emptied = new ArrayList<>();
    /** The position of the last deletion of each key of the DEL or UNLINK being searched for. */
    private final Map<String, Cut> deletions = new HashMap<>();

    private final NavigableMap<Long, Long> points = new TreeMap<>();
    private @Nullable Cut found;
    private boolean changedAfterCut;

    /**
     * @param offset the length of the log that is kept
     * @param millis the last recovery point up to there
     * @param point the number of recovery points up to there
     */
    record Cut(long offset, long millis, int point) {}

    /** @param before the first words of the command, separated by spaces; empty to search by time only */
    CutSearch(long untilMillis, String before) {
        this.untilMillis = untilMillis;
        // Args.text has one character for each byte.
        String bytes = new String(before.strip().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        this.before = bytes.isEmpty() ? List.of() : List.of(bytes.split(" ", -1));
    }

    /** Returns whether a change lies between the recovery point that was found and the next one. */
    boolean isChangedAfterCut() {
        return changedAfterCut;
    }

    /** Returns the time of each recovery point that was read, by its offset. */
    NavigableMap<Long, Long> points() {
        return points;
    }

    /**
     * @param first the length of the shortest log that yields a consistent state
     * @return null if the log has no such position
     */
    @Nullable
    Cut run(AofReader in, long first) throws IOException {
        Args command = new Args();
        long transaction = -1;
        long last = RecoveryPointMarker.NONE;
        while (in.next(command)) {
            long at = in.offset();
            long behind = at + command.end() - command.start();
            transaction = command.is(0, "MULTI") ? at : transaction;
            long millis = RecoveryPointMarker.millis(command);
            if (millis != RecoveryPointMarker.NONE) {
                points.put(at, millis);
                if (millis > untilMillis && !before.isEmpty()) {
                    break;
                }
                last = millis;
            }
            if (before.isEmpty() && millis != RecoveryPointMarker.NONE && behind >= first && isCloser(millis)) {
                found = new Cut(behind, last, points.size());
                changedAfterCut = false;
                if (millis == untilMillis) {
                    break;
                }
            } else if (!before.isEmpty() && behind >= first) {
                match(command, transaction < 0 ? at : transaction, last);
            }
            boolean isChange = millis == RecoveryPointMarker.NONE && (command.count() > 1 || !command.is(0, "PING"));
            changedAfterCut |= isChange && found != null && found.point() == points.size();
            transaction = command.is(0, "EXEC") ? -1 : transaction;
        }
        return deletions.isEmpty() ? found : firstPartOfDeletion();
    }

    /** The times of recovery points come from a wall clock, which may have been set back. */
    private boolean isCloser(long millis) {
        return untilMillis == END_OF_LOG || millis <= untilMillis && (found == null || millis >= found.millis());
    }

    private void match(Args command, long offset, long millis) {
        if (before.size() > 1 && before.getFirst().matches("(?i)DEL|UNLINK")) {
            for (int i = 1; i < command.count() && (command.is(0, "DEL") || command.is(0, "UNLINK")); i++) {
                if (before.lastIndexOf(command.text(i)) > 0) {
                    deletions.put(command.text(i), new Cut(offset, millis, points.size()));
                }
            }
        } else if (begins(command)) {
            found = new Cut(offset, millis, points.size());
        }
    }

    /** Each group logs its own part of a DEL, and a key that did not exist may be left out. */
    private Cut firstPartOfDeletion() {
        int newest = deletions.values().stream().mapToInt(Cut::point).max().orElseThrow();
        return deletions.values().stream()
                .filter(cut -> cut.point() >= newest - POINTS_APART_MAX)
                .min(Comparator.comparingLong(Cut::offset))
                .orElseThrow();
    }

    /** Returns whether this marker starts a new flush. The other groups follow, once each. */
    private boolean isFirst(SlotsEmptied group) {
        boolean first =
                emptied.isEmpty() || emptied.getFirst().database() != group.database() || emptied.contains(group);
        if (first) {
            emptied.clear();
        }
        emptied.add(group);
        return first;
    }

    private boolean begins(Args command) {
        SlotsEmptied group = SlotsEmptied.of(command);
        if (group != null) {
            return before.getFirst().equalsIgnoreCase(group.database() == SlotsEmptied.ALL ? "FLUSHALL" : "FLUSHDB")
                    && isFirst(group);
        }
        if (command.count() < before.size() || !command.is(0, before.getFirst().toUpperCase(Locale.ROOT))) {
            return false;
        }
        for (int i = 1; i < before.size(); i++) {
            if (!command.text(i).equals(before.get(i))) {
                return false;
            }
        }
        return true;
    }
}
