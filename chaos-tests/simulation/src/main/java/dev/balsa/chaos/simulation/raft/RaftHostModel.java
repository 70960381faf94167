package dev.balsa.chaos.simulation.raft;

import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedLoop;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.RaftHost;
import dev.balsa.raft.RaftStartException;
import dev.balsa.raft.StateMachine;
import dev.balsa.raft.jraft.JRaftHost;
import dev.balsa.raft.jraft.lease.Promise;
import dev.balsa.raft.jraft.rpc.RpcConfig;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The Raft groups of one process. The class loader derives {@code JRaftHost} from this class, so it has the methods
 * that a node calls on the real one.
 */
public class RaftHostModel implements RaftHost {
    private final RaftCluster cluster = RaftCluster.current();
    private final SimulatedProcess process = SimulatedProcess.current();
    private final SimulatedLoop loop = new SimulatedLoop(process);
    private final String address;
    private final Map<String, ReplicaModel> replicas = new LinkedHashMap<>();
    private final Map<String, Promise> promises = new HashMap<>();
    private LeasePolicy leasePolicy = LeasePolicy.NONE;
    private boolean bootstrapHeld;

    @SuppressWarnings("this-escape") // No other thread runs before the constructor has returned.
    public RaftHostModel(JRaftHost.Listen listen, RpcConfig rpc, @Nullable EventLoopGroup readLoops) {
        address = process.machine().host() + ":" + listen.port();
        cluster.hosts().put(address, this);
        process.onDeath(() -> cluster.hosts().remove(address, this));
    }

    /** The model has no journal. */
    public void shareLog(Path directory) {}

    /** Members do not move in the model, so their addresses identify them. */
    public void memberIds(Map<String, String> idsByAddress) {}

    /** The model lets a starting member lead, which is slower for clients but must be as safe. */
    public void starting(boolean value) {}

    public void holdBootstrap(boolean held) {
        bootstrapHeld = held;
    }

    public void leasePolicy(LeasePolicy policy) {
        leasePolicy = policy;
    }

    LeasePolicy leasePolicy() {
        return leasePolicy;
    }

    boolean isBootstrapHeld() {
        return bootstrapHeld;
    }

    RaftCluster cluster() {
        return cluster;
    }

    SimulatedProcess process() {
        return process;
    }

    /** Returns the thread that owns the Raft state of all groups. */
    SimulatedLoop loop() {
        return loop;
    }

    Promise promise(String group) {
        return promises.computeIfAbsent(group, _ -> new Promise(process.startNanos()));
    }

    @Nullable
    ReplicaModel replica(String group) {
        return replicas.get(group);
    }

    @Override
    public RaftGroup start(RaftConfig given, StateMachine machine) {
        // The groups of a standalone node have nothing to do with those of the same name in the cluster.
        boolean standalone = given.self().startsWith("127.");
        RaftConfig config = !standalone
                ? given
                : new RaftConfig(
                        address + "/" + given.group(),
                        given.directory(),
                        given.self(),
                        given.initialPeers(),
                        given.elections(),
                        given.log(),
                        given.limits());
        try {
            ReplicaModel replica = new ReplicaModel(this, config, cluster.open(config.directory()), machine);
            replica.start();
            replicas.put(config.group(), replica);
            return replica;
        } catch (IOException e) {
            throw new RaftStartException("cannot create " + config.directory(), e);
        }
    }

    void closed(ReplicaModel replica) {
        replicas.remove(replica.name(), replica);
    }

    /** Runs a task on the Raft thread after a delay. */
    void after(long delayNanos, Runnable task) {
        process.machine().after(delayNanos, () -> execute(task));
    }

    void execute(Runnable task) {
        if (!loop.isShutdown()) {
            loop.execute(task);
        }
    }

    /** Sends a message, which is the code that runs on the receiver's Raft thread if it arrives. */
    void send(String member, String group, Consumer<ReplicaModel> message) {
        Machine target = cluster.network().machine(member.substring(0, member.indexOf(':')));
        if (target != null) {
            cluster.network().datagram(process.machine(), target, () -> {
                RaftHostModel host = cluster.hosts().get(member);
                if (host != null) {
                    host.execute(() -> Optional.ofNullable(host.replica(group)).ifPresent(message));
                }
            });
        }
    }

    @Override
    public void close() {
        List.copyOf(replicas.values()).forEach(ReplicaModel::close);
        cluster.hosts().remove(address, this);
        var _ = loop.shutdownGracefully();
    }
}
