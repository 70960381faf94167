package dev.balsa.node.replica;

import dev.balsa.raft.Slowness;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The replicas that serve in this process, in the order of their group ids. One thread at a time changes the set. */
public final class ReplicaRegistry implements Iterable<Replica> {
    /** The group that stores the cluster metadata. Every node has a replica of it. */
    public static final int METADATA_GROUP = 0;

    private final List<Replica> replicas = new CopyOnWriteArrayList<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile Supplier<Slowness> slowness = () -> Slowness.NONE;

    /** Listener for the replicas that are added or removed after it was registered. It may block. */
    public record Listener(Consumer<Replica> added, Consumer<Replica> removed) {}

    public void listen(Listener listener) {
        listeners.add(listener);
    }

    public void measureWith(Supplier<Slowness> host) {
        slowness = host;
    }

    /** Returns the delays that all replicas share. Does not block. */
    public Slowness slowness() {
        return slowness.get();
    }

    public void add(Replica replica) {
        replicas.add((int) stream().filter(other -> other.id() < replica.id()).count(), replica);
        listeners.forEach(listener -> listener.added.accept(replica));
    }

    public void remove(Replica replica) {
        if (replicas.remove(replica)) {
            listeners.forEach(listener -> listener.removed.accept(replica));
        }
    }

    public Optional<Replica> find(long group) {
        return stream().filter(replica -> replica.id() == group).findFirst();
    }

    public Replica metadataGroup() {
        return find(METADATA_GROUP).orElseThrow();
    }

    public int size() {
        return replicas.size();
    }

    public Stream<Replica> stream() {
        return replicas.stream();
    }

    @Override
    public Iterator<Replica> iterator() {
        return replicas.iterator();
    }
}
