package dev.balsa.node.controller;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.command.Commands;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.replica.EvictionSettings;
import dev.balsa.node.replica.GroupEnvironment;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.replica.SlotGroupConfig;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.SharedMap;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.Statuses;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.PlainValues;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Response;
import dev.balsa.raft.GroupStatus;
import io.netty.channel.DefaultEventLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The control plane of a cluster whose first node leads every group. Its replicas are real. The other nodes exist only
 * as status reports. Nothing happens unless the test runs a step, and time passes only when the test or a step sleeps.
 */
public final class SteppedCluster implements Scheduler, NodeLinks, AutoCloseable {
    /** The hosts that do not respond. */
    public final Set<String> down = ConcurrentHashMap.newKeySet();
    /** The lag of a host's replicas, in entries. */
    public final Map<String, Long> lags = new ConcurrentHashMap<>();
    /** Fields of BALSA STATUS, by host. */
    public final Map<String, Map<String, Object>> fields = new ConcurrentHashMap<>();

    public final ReplicaRegistry replicas = new ReplicaRegistry();
    public final MetadataStore metadata;
    public final NodeStatusClient nodes = new NodeStatusClient(this, this);

    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final LeaderTable leaders;
    private final AtomicLong nanos = new AtomicLong();
    /** The map that the Raft membership reflects. */
    private volatile ClusterMap settled;

    /** The hosts are db1, db2 and so on. Every node has every group, and the groups have equal shares of the slots. */
    public SteppedCluster(int nodeCount, int groupCount) {
        List<ClusterMap.Node> all = IntStream.rangeClosed(1, nodeCount)
                .mapToObj(SteppedCluster::node)
                .toList();
        settled = new ClusterMap(
                1,
                all,
                IntStream.range(0, groupCount)
                        .mapToObj(id -> new ClusterMap.Group(
                                id,
                                List.of(new SlotRange(
                                        Slots.COUNT * id / groupCount, Slots.COUNT * (id + 1) / groupCount - 1)),
                                all.stream().map(ClusterMap.Node::id).toList()))
                        .toList());
        leaders = new LeaderTable(settled);
        settled.groups().forEach(this::open);
        metadata = new MetadataStore(
                replicas.metadataGroup(),
                new ClusterClient(leaders, this::send, this, MigrationPolicy.UNRESTRICTED, () -> 0));
        metadata.watch(
                ClusterMetadata::map, SharedMap::epoch, stored -> leaders.take(ClusterMapCodec.decode(stored.bytes())));
    }

    public static ClusterMap.Node node(int number) {
        return new ClusterMap.Node(Integer.toString(number).repeat(40), "db" + number, 6379, 6479, 16379);
    }

    /** Starts the replica of a group, and elects it. */
    public void open(ClusterMap.Group group) {
        String self = node(1).raftAddress();
        SlotGroupConfig config = new SlotGroupConfig(
                1, 1L << 30, 1 << 20, 100, 1 << 20, 4, 1 << 24, 100, 1 << 24, () -> 1L << 40, 0, false);
        Replica replica = new Replica(
                group,
                config,
                loop,
                new Replica.Surroundings(new Environment(), (_, _, _) -> {}, loop, leaders::onLeader, failure -> {
                    throw new AssertionError(failure);
                }),
                self,
                1);
        replica.open(new InstantLog(
                replica,
                self,
                () -> settled.nodes().stream()
                        .skip(1)
                        .map(node -> new GroupStatus.Follower(node.raftAddress(), 0, 0, !down.contains(node.host())))
                        .toList()));
        replica.machine().leaderStart(1);
        replicas.add(replica);
        var _ = replica.newest(_ -> true).join();
    }

    /** Makes the node a follower in the eyes of the controllers. */
    public void depose() {
        ((InstantLog) replicas.metadataGroup().raft()).leads = false;
    }

    /** Lets the Raft membership follow the map. */
    public void settle() {
        settled = map();
    }

    public ClusterMap map() {
        return metadata.map(state());
    }

    public ClusterSpec spec() {
        return state().groups();
    }

    private ClusterMetadata state() {
        return replicas.metadataGroup().newestMetadata().join();
    }

    /** Returns the slots and requests of each group. */
    public List<SlotReport> slots() throws Exception {
        return List.copyOf(metadata.cluster().slotReports(map()).values());
    }

    /** Lets a controller's interval pass, and runs the steps that are due. Returns their number. */
    public int step(Controller controller) {
        sleep(TimeUnit.MILLISECONDS.toNanos(controller.intervalMillis()));
        for (Replica replica : replicas) {
            // A new watcher makes the replica publish its statistics without waiting for its timer.
            replica.watchMetadata(_ -> {});
            var _ = replica.newestMetadata().join();
        }
        List<Controller.Step> steps = controller.reconcile(TimeUnit.NANOSECONDS.toMillis(nanos()));
        steps.forEach(step -> step.action().get().join());
        return steps.size();
    }

    public void step(Controller controller, int rounds) {
        for (int i = 0; i < rounds; i++) {
            step(controller);
        }
    }

    /** Runs a command in a group, and returns its reply as {@link PlainValues}. */
    public Object call(int group, Object... words) throws Exception {
        return PlainValues.of(metadata.cluster().call(group, RequestBytes.words(words)));
    }

    private void send(int group, Args command, Consumer<Response> then) {
        var spec = Objects.requireNonNull(Commands.TABLE.find(command)).spec();
        loop.execute(() ->
                replicas.find(group).orElseThrow().backend().submit(new InternalRequest(spec, loop, then), command));
    }

    @Override
    public CompletableFuture<byte[]> ask(ClusterMap.Node node, Args command) {
        if (down.contains(node.host())) {
            return CompletableFuture.failedFuture(new IOException("connection refused"));
        }
        if (!InternalCommand.STATUS.is(command)) {
            return CompletableFuture.completedFuture("*0\r\n".getBytes(StandardCharsets.US_ASCII));
        }
        Map<String, Object> status = new HashMap<>(Map.of(
                "id",
                node.id(),
                "uptime-millis",
                1L << 30,
                "room-bytes",
                1L << 30,
                "wishes",
                spec().policy().text(),
                "groups",
                node.equals(node(1)) ? settled.groups().stream().map(this::led).toList() : List.of(),
                "removed-nodes",
                leaders.gone().stream()
                        .map(gone -> RecordCodec.fields(NodeStatus.Member.of(gone, settled)))
                        .toList()));
        status.putAll(fields.getOrDefault(node.host(), Map.of()));
        return CompletableFuture.completedFuture(Statuses.reply(status));
    }

    private Map<String, Object> led(ClusterMap.Group group) {
        return Map.of(
                "id",
                (long) group.id(),
                "role",
                "leader",
                "used-bytes",
                1_000L,
                "members",
                String.join(",", group.members()),
                "followers",
                settled.nodes().stream()
                        .skip(1)
                        .filter(node -> group.members().contains(node.id()))
                        .map(node -> Map.of(
                                "id",
                                node.id(),
                                "alive",
                                down.contains(node.host()) ? 0L : 1L,
                                "lag",
                                lags.getOrDefault(node.host(), 0L)))
                        .toList());
    }

    @Override
    public CompletableFuture<?> start(Task task) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        task.run();
                    } catch (IOException | InterruptedException e) {
                        throw new CompletionException(e);
                    }
                },
                Thread::startVirtualThread);
    }

    @Override
    public long nanos() {
        return nanos.get();
    }

    @Override
    public void sleep(long duration) {
        nanos.addAndGet(duration);
    }

    @Override
    public <T> T await(CompletableFuture<T> future, long timeoutMillis) throws IOException, InterruptedException {
        try {
            return future.get(1, TimeUnit.MINUTES);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        replicas.forEach(Replica::close);
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private final class Environment implements GroupEnvironment {
        @Override
        public LongSupplier wallMillis() {
            return () -> 1_000_000 + TimeUnit.NANOSECONDS.toMillis(nanos.get());
        }

        @Override
        public String clusterAddress(@Nullable String raftAddress) {
            return node(1).clusterAddress();
        }

        @Override
        public long overMemoryBytes() {
            return 0;
        }

        @Override
        public EvictionSettings eviction() {
            return EvictionSettings.DEFAULT;
        }

        @Override
        public EncodingLimits encodingLimits() {
            return EncodingLimits.DEFAULT;
        }
    }
}
