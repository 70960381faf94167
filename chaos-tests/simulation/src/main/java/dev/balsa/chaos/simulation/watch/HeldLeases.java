package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.raft.LocalReads;
import java.lang.reflect.Field;
import java.util.stream.Stream;

/** Looks at the leases of a replica from outside its process, which may be paused. Stateless. */
final class HeldLeases {
    private HeldLeases() {}

    /** Returns the lowest term of a lease that is valid by the machine's clocks, or {@link Long#MAX_VALUE}. */
    static long oldestTerm(LocalReads reads, Machine machine) {
        return Stream.of("leader", "replica")
                .map(role -> field(field(field(reads, "leases"), role), "lease"))
                .filter(lease -> (long) field(lease, "untilNanos") - machine.nanos() > 0
                        && (long) field(lease, "untilWallMillis") > machine.wallMillis())
                .mapToLong(lease -> (long) field(lease, "term"))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot find the leases", e);
        }
    }
}
