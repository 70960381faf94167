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
 * Keeps a group's memory at its limit as a cache does. The leader chooses the keys, because only it knows how they were
 * read, and names them in a command of the log ahead of the write that needs the room, {@code BALSA EVICT database key
 * ...}: so every replica removes the same, whatever its own memory. Owned by the group's loop.
 */
final class Eviction {
    /** Named ahead of one write; what is still too much goes ahead of the next. */
    private static final int KEYS_MAX = 64;
    /** A write may run ahead of the removals that make room for it by this much. */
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

    /** How keys are chosen from now on. */
    void settings(EvictionSettings settings) {
        if (settings.policy() != this.settings.policy()) {
            pool.clear();
        }
        this.settings = settings;
        group.runner.keyspace().accessPolicy(
                settings.policy().access(), settings.lfuLogFactor(), settings.lfuDecayMinutes());
    }

    /**
     * Has keys removed ahead of a write that needs memory, if there is too little and those on their way out do not
     * make up for it; false if none may go.
     */
    boolean tryEvict() {
        long over = environment.overMemoryBytes();
        // Removals that are in flight are followed by more, so they count as progress.
        return evict(over) || over <= OVERSHOOT_MAX_BYTES && (leavingBytes > 0 || environment.evictElsewhere());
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
        Args command = InternalCommand.EVICT.args(
                victims.stream().map(victim -> List.of(victim.name().database, victim.name().key)).toList());
        proposals.add(new InternalRequest(SPEC, group.loop, response -> {
            for (EvictionPool.Victim victim : victims) {
                pool.gone(victim);
                leavingBytes -= victim.bytes();
            }
            if (response instanceof Response.Reply) {
                evictMore();
            }
        }), command);
        return true;
    }

    /** The request, or, of a script that finds memory full, one that keeps it from what needs more. */
    Args allows(Request request, Args args) {
        return EntryApplier.isScriptWrite(request.spec()) && !tryEvict() ? ScriptReach.withoutMemory(args) : args;
    }

    /** Without a write to go ahead of: one has just filled memory, the limit was lowered, or much is left to evict. */
    void evictMore() {
        if (mayEvict()) {
            evict(environment.overMemoryBytes());
        }
    }

    /** Whether a write that needs memory would be refused. From any thread; elsewhere than on the loop a guess. */
    boolean isFull() {
        if (group.loop.inEventLoop()) {
            return mayEvict() && !tryEvict();
        }
        return !environment.eviction().policy().evicts() && environment.overMemoryBytes() > 0;
    }

    /** Whether a read must come behind a removal: who keeps copies hears that one is void before the next reply. */
    boolean isAwaited(Request read) {
        return leavingBytes > 0 && read.tracksKeys();
    }

    /** Chooses keys until the evictions in flight free so many bytes. */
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
