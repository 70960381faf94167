package dev.balsa.node.admin;

import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.cluster.SpecChange;
import dev.balsa.node.controller.ClusterClient;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.NodeStatusClient;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Slot migrations to a node, as requested through the Redis and Valkey commands. The source groups store the requests,
 * so the migrations survive a failure of this node. Only the task list is in its memory, as in Redis. Thread-safe
 * (synchronized); the methods block.
 */
final class MigrationTasks {
    private static final int ENDED_KEPT = 100;
    private static final int ID_BYTES = 20;
    private static final int LOOK_MILLIS = 100;
    private static final int BOOTSTRAP_ROUNDS = 300;

    private final MetadataStore metadata;
    private final ClusterClient cluster;
    private final NodeStatusClient nodes;
    private final SecureRandom random = new SecureRandom();
    private final List<Task> tasks = new ArrayList<>();

    enum State {
        RUNNING,
        DONE,
        CANCELLED
    }

    record MigrationRequest(BitSet slots, String node) {}

    /**
     * A request and its state at the last query.
     *
     * @param source the node that led the first of its slots
     * @param endMillis 0 while the task is running
     */
    record Task(
            String id,
            MigrationRequest request,
            int group,
            String source,
            long startMillis,
            State state,
            long endMillis) {
        Task ended(State how) {
            return new Task(id, request, group, source, startMillis, how, System.currentTimeMillis());
        }
    }

    MigrationTasks(MetadataStore metadata, NodeStatusClient nodes) {
        this.nodes = nodes;
        this.metadata = metadata;
        this.cluster = metadata.cluster();
    }

    /** Starts all of the migrations, or none. */
    synchronized List<Task> begin(List<MigrationRequest> policy) throws IOException, InterruptedException {
        requirePossible();
        List<Task> begun = new ArrayList<>();
        Map<ClusterMap.Group, SlotReport> shown = shown();
        BitSet taken = new BitSet();
        shown.values().forEach(one -> one.requests().values().forEach(taken::or));
        for (MigrationRequest request : policy) {
            if (taken.intersects(request.slots())) {
                throw new IllegalStateException(
                        "some of these slots are already being migrated: wait for that migration, or cancel it first");
            }
            taken.or(request.slots());
        }
        for (MigrationRequest request : policy) {
            begun.add(task(request));
        }
        try {
            for (Task task : begun) {
                for (ClusterMap.Group source : shown.keySet()) {
                    request(source, task.group(), task.request().slots());
                }
            }
            confirm();
        } catch (IOException | IllegalStateException refused) {
            withdraw(begun);
            throw refused;
        }
        tasks.addAll(begun);
        return begun;
    }

    /** Lets a concurrent change notice the requests, or fails if that change came first; see {@link SpecChange}. */
    private void confirm() throws IOException, InterruptedException {
        ClusterSpec spec = requireNoResharding();
        while (!metadata.compareAndSet(new SpecChange.ConfirmMigration()
                .applyTo(spec, cluster.leaders().map()))) {
            spec = requireNoResharding();
        }
    }

    private ClusterSpec requireNoResharding() throws IOException, InterruptedException {
        ClusterSpec spec = metadata.readRetrying().groups();
        if (!spec.isDone()) {
            throw new IllegalStateException("resharding to a new number of groups is in progress: wait for it, or stop"
                    + " it with 'balsa cluster cancel'");
        }
        return spec;
    }

    private void requirePossible() throws IOException, InterruptedException {
        var _ = requireNoResharding();
        String refusal = cluster.policy().refusal();
        if (!refusal.isEmpty()) {
            throw new IllegalStateException(refusal);
        }
    }

    /** Returns the group with the fewest slots that a node leads or is assigned to lead, or else a new one. */
    private ClusterMap.Group groupOf(String node) throws IOException, InterruptedException {
        PlacementPolicy policy = metadata.cached().groups().policy();
        Optional<ClusterMap.Group> led = cluster.leaders().map().groups().stream()
                .filter(group -> leader(group).equals(node)
                        || node.equals(policy.leaders().get(group.id())))
                .min(Comparator.comparingInt(group -> group.slotSet().cardinality()));
        if (led.isEmpty() && policy.drained().contains(node)) {
            String name = cluster.leaders().map().name(node);
            throw new IllegalStateException(name + " is drained and cannot lead. Undo the drain first: balsa cluster"
                    + " drain " + name + " --undo");
        }
        return led.isPresent() ? led.get() : bootstrap(node);
    }

    private ClusterMap.Group bootstrap(String node) throws IOException, InterruptedException {
        ClusterMetadata state = metadata.readRetrying();
        ClusterMap map = metadata.map(state);
        List<String> initialMembers = new ArrayList<>(Placement.initialMembers(
                        map, 1, state.groups().policy().spread(), Placement.zones(map, nodes.zones(map)))
                .getFirst());
        if (!initialMembers.contains(node)) {
            initialMembers.set(0, node);
        }
        ClusterSpec plan = state.groups()
                .bootstrap(map.groups().stream().map(ClusterMap.Group::id).toList(), List.of(initialMembers));
        if (!metadata.compareAndSet(plan)) {
            throw new IllegalStateException("the cluster is being changed concurrently: try again");
        }
        int id = plan.bootstrapping().lastKey();
        for (int look = 0; look < BOOTSTRAP_ROUNDS; look++) {
            ClusterMap.Group founded = cluster.leaders().map().group(id);
            ClusterSpec now = metadata.readRetrying().groups();
            if (founded != null
                    && now.isDone()
                    && cluster.leaders().leader(id) != null
                    && metadata.compareAndSet(now.with(now.policy().lead(id, node)))) {
                return founded;
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
        throw new IllegalStateException(map.name(node) + " leads no group, and the bootstrap of a new group for it"
                + " timed out: check that all nodes are up (balsa status), and try again");
    }

    private Task task(MigrationRequest request) throws IOException, InterruptedException {
        ClusterMap.Group target = groupOf(request.node());
        ClusterMap map = cluster.leaders().map();
        BitSet missing = without(request.slots(), target.slotSet());
        if (missing.isEmpty()) {
            throw new IllegalStateException("this node is already the owner of the slot range");
        }
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        String source = leader(Objects.requireNonNull(map.groupOf(missing.nextSetBit(0))));
        return new Task(
                HexFormat.of().formatHex(id),
                request,
                target.id(),
                source,
                System.currentTimeMillis(),
                State.RUNNING,
                0);
    }

    private String leader(ClusterMap.Group group) {
        ClusterMap.Node node = cluster.leaders().leader(group.id());
        return node == null ? "" : node.id();
    }

    private void request(ClusterMap.Group source, int target, BitSet slots) throws IOException, InterruptedException {
        if (source.id() != target && !slots.isEmpty()) {
            cluster.requestMigration(source, target, slots);
        }
    }

    /** Returns the tasks, newest first. */
    synchronized List<Task> tasks() throws IOException, InterruptedException {
        if (tasks.stream().anyMatch(task -> task.state() == State.RUNNING)) {
            // Two queries, because slots that change groups during one query appear in none of its reports.
            List<Map<ClusterMap.Group, SlotReport>> looks = List.of(shown(), shown());
            tasks.replaceAll(task -> task.state() == State.RUNNING ? updated(task, looks) : task);
        }
        List<Task> ended =
                tasks.stream().filter(task -> task.state() != State.RUNNING).toList();
        tasks.removeAll(ended.subList(0, Math.max(0, ended.size() - ENDED_KEPT)));
        return List.copyOf(tasks.reversed());
    }

    private Task updated(Task task, List<Map<ClusterMap.Group, SlotReport>> looks) {
        BitSet missing = (BitSet) task.request().slots().clone();
        for (Map<ClusterMap.Group, SlotReport> look : looks) {
            look.forEach((group, shown) -> missing.andNot(
                    group.id() == task.group()
                            ? shown.held()
                            : shown.requests().getOrDefault(task.group(), new BitSet())));
        }
        if (!missing.isEmpty()) {
            return task.ended(State.CANCELLED);
        }
        // A client that sees the task as done reads the map next, so the map must show the result.
        ClusterMap.Group target = cluster.leaders().map().group(task.group());
        boolean mapped = target != null
                && without(task.request().slots(), target.slotSet()).isEmpty();
        return mapped ? task.ended(State.DONE) : task;
    }

    /** Cancels the matching tasks and returns how many were running. Slots that have already moved stay moved. */
    synchronized int cancel(Predicate<Task> chosen) throws IOException, InterruptedException {
        List<Task> running = tasks().stream()
                .filter(task -> task.state() == State.RUNNING && chosen.test(task))
                .toList();
        withdraw(running);
        tasks.replaceAll(task -> running.contains(task) ? task.ended(State.CANCELLED) : task);
        return running.size();
    }

    private void withdraw(List<Task> unwanted) throws IOException, InterruptedException {
        for (Map.Entry<ClusterMap.Group, SlotReport> source : shown().entrySet()) {
            for (Task task : unwanted) {
                if (source.getValue().requests().containsKey(task.group())) {
                    cluster.call(
                            source.getKey().id(),
                            InternalCommand.SLOTS.words(
                                    "CANCEL",
                                    task.group(),
                                    Slots.text(task.request().slots())));
                }
            }
        }
    }

    private Map<ClusterMap.Group, SlotReport> shown() throws IOException, InterruptedException {
        return cluster.slotReports(cluster.leaders().map());
    }

    private static BitSet without(BitSet slots, BitSet others) {
        BitSet rest = (BitSet) slots.clone();
        rest.andNot(others);
        return rest;
    }
}
