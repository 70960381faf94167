package dev.balsa.node.controller;

import dev.balsa.node.cluster.MetadataMessages;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The cluster map, the cluster spec and the users, which the metadata group replicates to every node. */
public record MetadataStore(Replica replica, ClusterClient cluster) {
    private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Returns whether this node leads the metadata group, and therefore runs the cluster-wide controllers. */
    public boolean isLeader() {
        return replica.isLeader();
    }

    /** Returns the local state, which may be stale. */
    public ClusterMetadata cached() {
        return replica.cluster();
    }

    /** Reads the state linearizably. */
    public ClusterMetadata read() throws IOException, InterruptedException {
        return cluster.await(replica.newestMetadata());
    }

    /** Like {@link #read}, but retries while the group elects a leader or adds this node. */
    public ClusterMetadata readRetrying() throws IOException, InterruptedException {
        long deadline = cluster.scheduler().nanos()
                + ELECTION_NANOS
                + TimeUnit.MILLISECONDS.toNanos(cluster.extraWaitMillis().getAsLong());
        while (true) {
            try {
                return read();
            } catch (IOException e) {
                if (cluster.scheduler().nanos() - deadline > 0) {
                    throw e;
                }
                cluster.scheduler().sleep(RETRY_NANOS);
            }
        }
    }

    /** Returns the map of a state. Until its first change, the map follows from the configuration. */
    public ClusterMap map(ClusterMetadata state) {
        return state.map().epoch() == 0
                ? cluster.leaders().map()
                : ClusterMapCodec.decode(state.map().bytes());
    }

    /** Stores a changed map unless the map with its epoch has been replaced. */
    public boolean compareAndSetMap(ClusterMap changed) throws IOException, InterruptedException {
        return write(MetadataMessages.setMap(changed));
    }

    /** Stores a spec if its version is the next one. */
    public boolean compareAndSet(ClusterSpec next) throws IOException, InterruptedException {
        return write(MetadataMessages.setSpec(next));
    }

    private boolean write(List<byte[]> message) throws IOException, InterruptedException {
        return MetadataMessages.Result.of(cluster.call(replica.id(), message)).stored();
    }

    /** Calls the watcher on the group's loop with each part of the state whose version is higher than any before. */
    public <T> void watch(Function<ClusterMetadata, T> part, ToLongFunction<T> version, Consumer<T> watcher) {
        AtomicLong seen = new AtomicLong();
        replica.watchMetadata(state -> {
            T now = part.apply(state);
            if (version.applyAsLong(now) > seen.get()) {
                seen.set(version.applyAsLong(now));
                watcher.accept(now);
            }
        });
    }
}
