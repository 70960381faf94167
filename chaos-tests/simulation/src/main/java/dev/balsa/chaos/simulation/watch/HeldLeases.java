package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.raft.LocalReads;
import java.util.stream.Stream;

/** Looks at the leases of a replica from outside its process, which may be paused. Stateless. */
final class HeldLeases {
    private HeldLeases() {}

    /** Returns the lowest term of a lease that is valid by the machine's clocks, or {@link Long#MAX_VALUE}. */
    static long oldestTerm(LocalReads reads, Machine machine) {
        return Stream.of("leader", "replica")
                .map(role -> Fields.read(reads, "leases", role, "lease"))
                .filter(lease -> (long) Fields.read(lease, "untilNanos") - machine.nanos() > 0
                        && (long) Fields.read(lease, "untilWallMillis") > machine.wallMillis())
                .mapToLong(lease -> (long) Fields.read(lease, "term"))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
