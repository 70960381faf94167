package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Keeps a node and its databases within their memory limits by evicting keys. The leader chooses the keys, because
 * only it knows their access history. It logs them as {@code BALSA EVICT database key ...} ahead of the write that
 * needs the memory, so every replica removes the same keys regardless of its own memory use. Owned by the group's loop.
 */
final class Eviction {
    /** The most keys evicted ahead of one write. Any remaining excess is evicted ahead of the next. */
    private static final int KEYS_MAX = 64;
    /** The most by which memory may exceed the limit while evictions are in flight. */
    private static final long OVERSHOOT_MAX_BYTES = 64 << 20;

    private static final CommandSpec SPEC = Objects.requireNonNull(Commands.TABLE.find(InternalCommand.EVICT.args()))
            .spec();

    /** A member that is full repeats its report several times within this time. */
    private static final long FULL_MEMBER_NANOS = 1_000_000_000;

    /** Stands for the node as a whole, in place of a database. */
    private static final int NODE = -1;

    private final Victims victims;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final ProposalQueue proposals;
    private EvictionSettings settings = EvictionSettings.DEFAULT;
    private String fullMember = "";
    private long fullMemberNanos;

    Eviction(GroupContext group, ProposalQueue proposals) {
        this.group = group;
        this.environment = group.environment;
        this.proposals = proposals;
        victims = new Victims(group.seeds::next);
    }

    private boolean mayEvict() {
        return proposals.mayPropose() && !group.scripts.isRunning();
    }

    EvictionSettings settings() {
        return settings;
    }

    void settings(EvictionSettings settings) {
        Keyspace keyspace = group.runner.keyspace();
        if (!settings.equals(this.settings)) {
            victims.settings(settings, keyspace.databases());
        }
        this.settings = settings;
        for (int i = 0; i < keyspace.databases(); i++) {
            keyspace.database(i).accessPolicy(settings.policy(i).access());
        }
        keyspace.frequencies(settings.lfuLogFactor(), settings.lfuDecayMinutes());
        keyspace.compaction().automatic(environment.compacts());
    }

    /**
     * Proposes evictions ahead of a write that needs memory, if the evictions in flight do not free enough. Returns
     * false if the write must be rejected.
     */
    boolean tryEvict() {
        long over = overBytes();
        // Removals that are in flight are followed by more, so they count as progress.
        boolean progress = evict(NODE, over)
                || over <= OVERSHOOT_MAX_BYTES && (victims.leavingBytes() > 0 || environment.evictElsewhere());
        return progress
                && fullMember().isEmpty()
                && group.runner.keyspace().freeBytes()
                        >= group.runner.keyspace().reserveBytes() / 2;
    }

    /** Called while a member with less memory than this one has no room for more keys. */
    void memberIsFull(String name) {
        fullMember = name;
        fullMemberNanos = group.runner.nanos();
    }

    private String fullMember() {
        if (!fullMember.isEmpty() && group.runner.nanos() - fullMemberNanos > FULL_MEMBER_NANOS) {
            fullMember = "";
        }
        return fullMember;
    }

    /** Like {@link #tryEvict()}, for the limit of one database. */
    boolean tryEvict(int database) {
        long over = overBytes(database);
        return evict(database, over)
                || over <= OVERSHOOT_MAX_BYTES
                        && (victims.leavingBytes(database) > 0 || environment.evictElsewhere(database));
    }

    private long overBytes(int database) {
        long limit = settings.limitBytes(database);
        return limit == 0 || database >= group.runner.keyspace().databases()
                ? 0
                : environment.databaseBytes(database) - limit;
    }

    private long overBytes() {
        return Math.max(environment.overMemoryBytes(), group.runner.keyspace().overArenaBytes());
    }

    /** Returns the error for a write that {@link #tryEvict} has rejected. */
    String outOfMemory() {
        if (!fullMember().isEmpty()) {
            return "OOM command not allowed when the keys fill the memory of " + fullMember()
                    + ": delete keys, or raise its 'node-maxmemory'";
        }
        return group.runner.keyspace().freeBytes() < group.runner.keyspace().reserveBytes()
                ? "OOM command not allowed when the group has nearly used up 'arena-max-bytes':"
                        + " delete keys, add a group, or raise that limit"
                : environment.outOfMemory();
    }

    /** Returns whether there is enough memory, or keys of this group were added to the log for removal. */
    private boolean evict(int database, long over) {
        if (over <= 0 || over <= leavingBytes(database)) {
            return true;
        }
        // A lower limit is visible at once, so a policy that has changed with it must be too.
        if (!settings.equals(environment.eviction())) {
            settings(environment.eviction());
        }
        List<EvictionPool.Victim> chosen = choose(group.runner.keyspace(), database, over);
        if (chosen.isEmpty()) {
            return false;
        }
        Args command = InternalCommand.EVICT.args(chosen.stream()
                .map(victim -> List.of(victim.name().database(), victim.name().key()))
                .toList());
        proposals.add(
                new InternalRequest(SPEC, group.loop, response -> {
                    chosen.forEach(victims::gone);
                    if (response instanceof Response.Reply) {
                        evictMore();
                    }
                }),
                command);
        return true;
    }

    private long leavingBytes(int database) {
        return database == NODE ? victims.leavingBytes() : victims.leavingBytes(database);
    }

    /** Evicts without a pending write: a write has just filled memory, the limit was lowered, or excess remains. */
    void evictMore() {
        if (mayEvict()) {
            for (DatabaseLimit row : settings.databases().values()) {
                if (row.policy().evicts()) {
                    evict(row.database(), overBytes(row.database()));
                }
            }
            evict(NODE, overBytes());
        }
    }

    /** Returns whether a write that needs memory would be rejected. Thread-safe, but only an estimate off the loop. */
    boolean isFull() {
        if (group.loop.inEventLoop()) {
            return mayEvict() && !tryEvict();
        }
        return !environment.eviction().evicts() && environment.overMemoryBytes() > 0;
    }

    /** Returns whether a read must wait for an eviction, so that its tracking client gets the invalidation first. */
    boolean isAwaited(Request read) {
        return victims.leavingBytes() > 0 && read.tracksKeys();
    }

    /** Chooses keys until the evictions in flight free {@code overBytes}. */
    private List<EvictionPool.Victim> choose(Keyspace keyspace, int database, long overBytes) {
        List<EvictionPool.Victim> chosen = new ArrayList<>();
        while (overBytes > leavingBytes(database) && chosen.size() < KEYS_MAX) {
            EvictionPool.Victim victim = database == NODE ? victims.next(keyspace) : victims.next(keyspace, database);
            if (victim == null) {
                break;
            }
            chosen.add(victim);
        }
        return chosen;
    }
}
