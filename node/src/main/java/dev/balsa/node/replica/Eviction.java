package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.apply.EntryApplier;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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

    private static final CommandSpec SPEC = Objects.requireNonNull(Commands.TABLE.find(Args.of(word("BALSA"), word("EVICT"))))
            .spec();

    private final EvictionPool pool;
    private final EventLoop loop;
    private final GroupEnvironment environment;
    private final Owner owner;
    private EvictionSettings settings = EvictionSettings.DEFAULT;
    private long leavingBytes;

    /** What the group does for it. */
    interface Owner {
        Keyspace keyspace();

        /** Whether this replica may write into the log now, and nothing else runs. */
        boolean mayEvict();

        /** Puts a command of the group's own into the log. */
        void write(Request request, Args args);
    }

    Eviction(SeedSequence seeds, EventLoop loop, GroupEnvironment environment, Owner owner) {
        pool = new EvictionPool(seeds::next);
        this.loop = loop;
        this.environment = environment;
        this.owner = owner;
    }

    /** How keys are chosen from now on. */
    void settings(EvictionSettings settings) {
        if (settings.policy() != this.settings.policy()) {
            pool.clear();
        }
        this.settings = settings;
        owner.keyspace().accessPolicy(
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
        Order order = order(owner.keyspace(), over);
        if (order != null) {
            owner.write(order, order.args());
        }
        return order != null;
    }

    /** The request, or, of a script that finds memory full, one that keeps it from what needs more. */
    Args allows(Request request, Args args) {
        return EntryApplier.isScriptWrite(request.spec()) && !tryEvict() ? ScriptReach.withoutMemory(args) : args;
    }

    /** Without a write to go ahead of: one has just filled memory, the limit was lowered, or much is left to evict. */
    void evictMore() {
        if (owner.mayEvict()) {
            evict(environment.overMemoryBytes());
        }
    }

    /** Whether a write that needs memory would be refused. From any thread; elsewhere than on the loop a guess. */
    boolean isFull() {
        if (loop.inEventLoop()) {
            return owner.mayEvict() && !tryEvict();
        }
        return !environment.eviction().policy().evicts() && environment.overMemoryBytes() > 0;
    }

    /** Whether a read must come behind a removal: who keeps copies hears that one is void before the next reply. */
    boolean isAwaited(Request read) {
        return leavingBytes > 0 && read.keepsCopies();
    }

    /** The removal of keys of about that many bytes more than those on their way; null if no key may go. */
    private @Nullable Order order(Keyspace keyspace, long overBytes) {
        List<EvictionPool.Victim> victims = new ArrayList<>();
        while (settings.policy().evicts() && overBytes > leavingBytes && victims.size() < KEYS_MAX) {
            EvictionPool.Victim victim = pool.next(keyspace, settings.policy(), settings.samples());
            if (victim == null) {
                break;
            }
            victims.add(victim);
            leavingBytes += victim.bytes();
        }
        return victims.isEmpty() ? null : new Order(victims);
    }

    /** A removal on its way through the log, which nobody but the books waits for. */
    final class Order implements Request {
        private final List<EvictionPool.Victim> victims;

        private Order(List<EvictionPool.Victim> victims) {
            this.victims = victims;
        }

        /** The command. */
        Args args() {
            List<byte[]> words = new ArrayList<>(List.of(word("BALSA"), word("EVICT")));
            for (EvictionPool.Victim victim : victims) {
                words.add(word(Integer.toString(victim.name().database)));
                words.add(victim.name().key);
            }
            return Args.of(words.toArray(new byte[0][]));
        }

        private void over() {
            for (EvictionPool.Victim victim : victims) {
                pool.gone(victim);
                leavingBytes -= victim.bytes();
            }
        }

        @Override
        public CommandSpec spec() {
            return SPEC;
        }

        @Override
        public EventLoop loop() {
            return loop;
        }

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            over();
            evictMore(); // There may be more to remove.
        }

        @Override
        public void notExecuted(Refusal refusal, Args args) {
            over();
        }

        @Override
        public void outcomeUnknown(String reason) {
            over();
        }
    }

    private static byte[] word(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
