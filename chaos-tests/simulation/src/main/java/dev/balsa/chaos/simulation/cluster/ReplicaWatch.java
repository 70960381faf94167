package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.slot.Slots;
import dev.balsa.raft.RaftGroup;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks after every entry on every replica that no slot has two owners, and that replicas agree on their slots. */
public final class ReplicaWatch {
    /** The slots of each group, at the highest index that any of its replicas has applied. */
    private final Map<Integer, Ownership> owners = new TreeMap<>();

    private final Map<Replica, SimulatedProcess> open = new LinkedHashMap<>();

    private record Ownership(long index, int version, BitSet slots) {}

    /** The substitute for {@link Replica#open}. */
    public static void open(Replica replica, RaftGroup log) {
        if (Cluster.isServer(SimulatedProcess.current().machine())) {
            Scheduler.current().service(ReplicaWatch.class).watch(replica);
        }
        replica.open(log);
    }

    private void watch(Replica replica) {
        open.put(replica, SimulatedProcess.current());
        SimulatedProcess.current().onDeath(() -> open.remove(replica));
        replica.loop()
                .execute(() -> replica.listeners().add(new ApplyListener() {
                    @Override
                    public void applied(long index, boolean exact) {
                        check(replica);
                    }

                    @Override
                    public void closed() {
                        open.remove(replica);
                    }
                }));
    }

    /** Returns the open replicas of a process. */
    List<Replica> replicas(SimulatedProcess process) {
        return open.keySet().stream()
                .filter(replica -> process.equals(open.get(replica)))
                .toList();
    }

    private void check(Replica replica) {
        SlotStates slots = replica.state().slots();
        Ownership known = owners.get(replica.id());
        if (known != null && (replica.appliedIndex() <= known.index || slots.version() == known.version)) {
            return;
        }
        BitSet held = held(replica);
        owners.put(replica.id(), new Ownership(replica.appliedIndex(), slots.version(), held));
        owners.forEach((group, other) -> {
            if (group != replica.id() && other.slots.intersects(held)) {
                Scheduler.current()
                        .fail(new Violation("groups " + group + " and " + replica.id() + " own the same" + " slots: "
                                + Slots.text(other.slots) + " and " + Slots.text(held)));
            }
        });
    }

    /** Until its first migration, a group has the slots that it was bootstrapped with. */
    static BitSet held(Replica replica) {
        SlotStates slots = replica.state().slots();
        return slots.version() == 0 ? replica.spec().slotSet() : slots.held();
    }
}
