package dev.balsa.chaos.simulation.watch;

import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What the replicas of a group have decided, and the safety properties of Raft over it (Ongaro's thesis, figure 3.2).
 * A recovery from a lost quorum begins a new history.
 */
public final class GroupHistory {
    private final String cluster;
    private final String name;
    /** The entries that a replica has applied, without those of Raft's own. */
    private final NavigableMap<Long, Committed> entries = new TreeMap<>();

    private final NavigableMap<Position, Voters> configurations = new TreeMap<>();
    private final NavigableMap<Long, String> leaders = new TreeMap<>();
    /** For each member and term, the highest index that it has ever synced. */
    private final Map<String, NavigableMap<Long, Long>> synced = new HashMap<>();

    /** The entries up to this one precede the history, which began with a snapshot. */
    private long inherited;

    private int longestEntryBytes;

    private Map<String, String> initialMembers = Map.of();

    private record Committed(long term, long checksum) {}

    record Position(long term, long index) implements Comparable<Position> {
        static final Position START = new Position(0, 0);

        static Position of(LogEntry entry) {
            return new Position(entry.getId().getTerm(), entry.getId().getIndex());
        }

        @Override
        public int compareTo(Position other) {
            return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
        }
    }

    /** @param old empty, unless the configuration is a joint one */
    record Voters(List<String> current, List<String> old) {
        boolean haveQuorum(Predicate<String> agrees) {
            return isMajority(current, agrees) && (old.isEmpty() || isMajority(old, agrees));
        }

        private static boolean isMajority(List<String> members, Predicate<String> agrees) {
            return members.stream().filter(agrees).count() > members.size() / 2;
        }
    }

    GroupHistory(String cluster, String group) {
        this.cluster = cluster;
        this.name = cluster + "/" + group;
    }

    /** Returns the name of the cluster, which each recovery changes. */
    String cluster() {
        return cluster;
    }

    /** Returns the highest index that a replica has applied. */
    public long lastIndex() {
        return entries.isEmpty() ? 0 : entries.lastKey();
    }

    int longestEntryBytes() {
        return longestEntryBytes;
    }

    /** Returns the highest term in which a leader has committed. */
    long lastTerm() {
        return Math.max(
                leaders.isEmpty() ? 0 : leaders.lastKey(),
                entries.isEmpty() ? 0 : entries.lastEntry().getValue().term);
    }

    /** Returns the newest configuration in any log, or null. */
    Map.@Nullable Entry<Position, Voters> lastConfiguration() {
        return configurations.lastEntry();
    }

    /** Records entries that a member is about to write. */
    void appending(List<LogEntry> appended) {
        for (LogEntry entry : appended) {
            if (entry.getType() == EnumOutter.EntryType.ENTRY_TYPE_CONFIGURATION) {
                configurations.put(Position.of(entry), new Voters(names(entry.getPeers()), names(entry.getOldPeers())));
            }
        }
    }

    private static List<String> names(@Nullable List<PeerId> peers) {
        return peers == null
                ? List.of()
                : peers.stream().map(peer -> peer.getEndpoint().toString()).toList();
    }

    void synced(String member, Position last) {
        synced.computeIfAbsent(member, _ -> new TreeMap<>()).merge(last.term, last.index, Math::max);
    }

    /** State machine safety: all replicas apply the same entries, in order and without a gap. */
    void applied(String member, long previous, long index, long term, ByteBuffer data) {
        longestEntryBytes = Math.max(longestEntryBytes, data.remaining());
        CRC32C checksum = new CRC32C();
        checksum.update(data.duplicate());
        Committed own = new Committed(term, checksum.getValue());
        Map.Entry<Long, Committed> next = entries.higherEntry(previous);
        if (index <= previous) {
            fail(member + " applies entry " + index + " after entry " + previous);
        } else if (index <= inherited) {
            return;
        } else if (next == null) {
            inherited = entries.isEmpty() ? previous : inherited;
            entries.put(index, own);
            requireQuorum(member, new Position(term, index));
        } else if (next.getKey() != index || !next.getValue().equals(own)) {
            fail(member + " applies entry " + index + " of term " + term + " after entry " + previous + ", where"
                    + " another replica has applied entry " + next.getKey() + " of term " + next.getValue().term);
        }
    }

    /** An entry commits when a quorum has synced it, by its own configuration or by a later one. */
    private void requireQuorum(String member, Position entry) {
        Position own = configurations.floorKey(entry);
        // The entries from before a recovery have no configuration in this history.
        if (own != null
                && own.term == entry.term
                && configurations.tailMap(own).values().stream()
                        .noneMatch(voters -> voters.haveQuorum(voter -> hasSynced(voter, entry)))) {
            fail(member + " applies entry " + entry.index + ", which no quorum has synced");
        }
    }

    private boolean hasSynced(String member, Position entry) {
        return synced.getOrDefault(member, Collections.emptyNavigableMap()).tailMap(entry.term).values().stream()
                .anyMatch(index -> index >= entry.index);
    }

    /** A member that has lost its data must not return before its removal is final, because it could vote. */
    void opensEmpty(String member) {
        Map.Entry<Position, Voters> last = configurations.lastEntry();
        if (last == null || !synced.containsKey(member)) {
            return;
        }
        Voters voters = last.getValue();
        if (voters.current.contains(member)
                || voters.old.contains(member) && !voters.haveQuorum(voter -> hasSynced(voter, last.getKey()))) {
            fail(member + " returns without its data before its removal has committed");
        }
    }

    /** A group is bootstrapped once, so its initial members agree on who they are. */
    void bootstraps(String member, Map<String, String> idsByAddress) {
        if (!initialMembers.isEmpty() && !initialMembers.equals(idsByAddress)) {
            fail(member + " bootstraps with " + idsByAddress + ", and another member with " + initialMembers);
        }
        initialMembers = new TreeMap<>(idsByAddress);
    }

    /** Election safety and leader completeness. */
    void leads(String member, long term, long applied) {
        String other = leaders.putIfAbsent(term, member);
        Map.Entry<Long, Committed> missing = entries.higherEntry(applied);
        if (other != null && !other.equals(member)) {
            fail("both " + other + " and " + member + " lead in term " + term);
        } else if (missing != null && missing.getValue().term < term) {
            fail(member + " leads in term " + term + " without the committed entry " + missing.getKey());
        }
    }

    /** @param log returns an entry of the member's log, or null */
    void truncates(String member, long lastKept, LongFunction<@Nullable LogEntry> log) {
        Map.Entry<Long, Committed> next = entries.higherEntry(lastKept);
        LogEntry own = next == null ? null : log.apply(next.getKey());
        if (next != null && own != null && own.getId().getTerm() == next.getValue().term) {
            fail(member + " truncates the committed entry " + next.getKey());
        }
    }

    void fail(String problem) {
        Violation.report(name + ": " + problem);
    }

    @Override
    public String toString() {
        return name;
    }
}
