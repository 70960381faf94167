package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.apply.EntryApplier;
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
 * Keeps a group within the memory limit by evicting keys. The leader chooses the keys, because only it knows their
 * access history. It logs them as {@code BALSA EVICT database key ...} ahead of the write that needs the memory, so
 * every replica removes the same keys regardless of its own memory use. Owned by the group's loop.
 */
final class Eviction {
    /** The most keys evicted ahead of one write. Any remaining excess is evicted ahead of the next. */
    private static final int KEYS_MAX = 64;
    /** The most by which memory may exceed the limit while evictions are in flight. */
    private static final long OVERSHOOT_MAX_BYTES = 64 << 20;

    private static final CommandSpec SPEC = Objects.requireNonNull(Commands.TABLE.find(InternalCommand.EVICT.args()))
            .spec();

    private final EvictionPool pool;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final ProposalQueue proposals;
    private EvictionSettings settings = EvictionSettings.DEFAULT;
    private long leavingBytes;

    Eviction(GroupContext group, ProposalQueue proposals) {
        this.group = group;
        this.environment = group.environment;
        this.proposals = proposals;
        pool = new EvictionPool(group.seeds::next);
    }

    private boolean mayEvict() {
        return proposals.mayPropose() && !group.scripts.isRunning();
    }

    void settings(EvictionSettings settings) {
        if (settings.policy() != this.settings.policy()) {
            pool.clear();
        }
        this.settings = settings;
        group.runner
                .keyspace()
                .accessPolicy(settings.policy().access(), settings.lfuLogFactor(), settings.lfuDecayMinutes());
        group.runner.keyspace().compaction().automatic(environment.compacts());
    }

    /**
     * Proposes evictions ahead of a write that needs memory, if the evictions in flight do not free enough. Returns
     * false if the write must be rejected.
     */
    boolean tryEvict() {
        long over = overBytes();
        // Removals that are in flight are followed by more, so they count as progress.
        boolean progress =
                evict(over) || over <= OVERSHOOT_MAX_BYTES && (leavingBytes > 0 || environment.evictElsewhere());
        return progress
                && group.runner.keyspace().freeBytes()
                        >= group.runner.keyspace().reserveBytes() / 2;
    }

    private long overBytes() {
        return Math.max(environment.overMemoryBytes(), group.runner.keyspace().overArenaBytes());
    }

    /** Returns the error for a write that {@link #tryEvict} has rejected. */
    String outOfMemory() {
        return group.runner.keyspace().freeBytes() < group.runner.keyspace().reserveBytes()
                ? "OOM command not allowed when the group has nearly used up 'arena-max-bytes':"
                        + " delete keys, add a group, or raise that limit"
                : environment.outOfMemory();
    }

    /** Returns whether there is enough memory, or keys of this group were added to the log for removal. */
    private boolean evict(long over) {
        if (over <= 0 || over <= leavingBytes) {
            return true;
        }
        List<EvictionPool.Victim> victims = choose(group.runner.keyspace(), over);
        if (victims.isEmpty()) {
            return false;
        }
        Args command = InternalCommand.EVICT.args(victims.stream()
                .map(victim -> List.of(victim.name().database, victim.name().key))
                .toList());
        proposals.add(
                new InternalRequest(SPEC, group.loop, response -> {
                    for (EvictionPool.Victim victim : victims) {
                        pool.gone(victim);
                        leavingBytes -= victim.bytes();
                    }
                    if (response instanceof Response.Reply) {
                        evictMore();
                    }
                }),
                command);
        return true;
    }

    /** Returns the arguments to log. If memory is full, a script is wrapped so that it cannot run DENYOOM commands. */
    Args allows(Request request, Args args) {
        return EntryApplier.isScriptWrite(request.spec()) && !tryEvict() ? ScriptReach.withoutMemory(args) : args;
    }

    /** Evicts without a pending write: a write has just filled memory, the limit was lowered, or excess remains. */
    void evictMore() {
        if (mayEvict()) {
            evict(overBytes());
        }
    }

    /** Returns whether a write that needs memory would be rejected. Thread-safe, but only an estimate off the loop. */
    boolean isFull() {
        if (group.loop.inEventLoop()) {
            return mayEvict() && !tryEvict();
        }
        return !environment.eviction().policy().evicts() && environment.overMemoryBytes() > 0;
    }

    /** Returns whether a read must wait for an eviction, so that its tracking client gets the invalidation first. */
    boolean isAwaited(Request read) {
        return leavingBytes > 0 && read.tracksKeys();
    }

    /** Chooses keys until the evictions in flight free {@code overBytes}. */
    private List<EvictionPool.Victim> choose(Keyspace keyspace, long overBytes) {
        List<EvictionPool.Victim> victims = new ArrayList<>();
        while (settings.policy().evicts() && overBytes > leavingBytes && victims.size() < KEYS_MAX) {
            EvictionPool.Victim victim = pool.next(keyspace, settings.policy(), settings.samples());
            if (victim == null) {
                break;
            }
            victims.add(victim);
            leavingBytes += victim.bytes();
        }
        return victims;
    }
}
