package dev.balsa.node.admin;

import dev.balsa.node.change.AdminRouter;
import dev.balsa.node.change.Change;
import dev.balsa.node.change.Refusal;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.controller.ClusterClient;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.SlotMessages;
import dev.balsa.proto.log.Feature;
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
    private static final int POLL_MILLIS = 100;
    private static final int BOOTSTRAP_ROUNDS = 300;

    private final MetadataStore metadata;
    private final ClusterClient cluster;
    private final AdminRouter admin;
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
        Optional<String> idIf(boolean named) {
            return named ? Optional.of(id) : Optional.empty();
        }

        Task ended(State how) {
            return new Task(id, request, group, source, startMillis, how, System.currentTimeMillis());
        }
    }

    MigrationTasks(MetadataStore metadata, AdminRouter admin) {
        this.admin = admin;
        this.metadata = metadata;
        this.cluster = metadata.cluster();
    }

    /** Starts all of the migrations, or none. */
    synchronized List<Task> begin(List<MigrationRequest> requests) throws IOException, InterruptedException {
        requireDisjoint(requests);
        List<Task> planned = new ArrayList<>();
        for (MigrationRequest request : requests) {
            planned.add(task(request));
        }
        boolean named = namesRequests();
        List<Task> begun = new ArrayList<>();
        for (Task task : planned) {
            try {
                apply(new Change.MoveSlots(task.request().slots(), task.group(), task.idIf(named)));
                begun.add(task);
            } catch (IOException | UserError e) {
                if (e instanceof IOException
                        || e instanceof Refusal refusal && refusal.code().isTransient()) {
                    // An attempt whose reply was lost may have stored the request.

                    begun.add(task);
                }
                rollBack(begun, e);
                throw e;
            }
        }
        tasks.addAll(begun);
        return begun;
    }

    private void rollBack(List<Task> begun, Exception cause) throws IOException, InterruptedException {
        try {
            withdraw(begun);
        } catch (IOException e) {
            throw new IOException(cause.getMessage() + ". Some slots may migrate nevertheless (" + e.getMessage()
                    + "): 'balsa cluster cancel' stops them");
        }
    }

    /** Each slot has at most one task, so that canceling a task stops no other. */
    private void requireDisjoint(List<MigrationRequest> requests) throws IOException, InterruptedException {
        BitSet taken = new BitSet();
        // The requests of a resharding are no tasks, and the service gives the better reason.
        if (metadata.readRetrying().groups().isDone()) {
            slotReports().values().forEach(one -> one.requests().values().forEach(taken::or));
        }
        for (MigrationRequest request : requests) {
            if (taken.intersects(request.slots())) {
                throw new UserError(
                        "some of these slots are already being migrated: wait for that migration, or cancel it first");
            }
            taken.or(request.slots());
        }
    }

    private void apply(Change change) throws IOException, InterruptedException {
        try {
            admin.apply(change);
        } catch (Refusal refusal) {
            throw RedisWording.ofMigration(refusal, cluster.policy().refusal());
        }
    }

    /** Returns the group with the fewest slots that a node leads or is assigned to lead, or else a new one. */
    private ClusterMap.Group groupOf(String node) throws IOException, InterruptedException {
        PlacementPolicy policy = metadata.cached().groups().policy();
        Optional<ClusterMap.Group> led = cluster.leaders().map().groups().stream()
                .filter(group -> leader(group).equals(node)
                        || node.equals(policy.leaders().get(group.id())))
                .min(Comparator.comparingInt(group -> group.slotSet().cardinality()));

        return led.isPresent() ? led.get() : bootstrap(node);
    }

    private ClusterMap.Group bootstrap(String node) throws IOException, InterruptedException {
        ClusterMetadata state = metadata.readRetrying();
        ClusterMap map = metadata.map(state);
        int id = state.groups().nextId(map.groupIds());
        apply(new Change.AddGroup(id, node));
        for (int poll = 0; poll < BOOTSTRAP_ROUNDS; poll++) {
            state = metadata.readRetrying();
            ClusterMap.Group added = metadata.map(state).group(id);
            ClusterSpec now = state.groups();
            if (added == null && now.isDone()) {
                throw new UserError("the new group for " + map.name(node) + " was canceled: try again");
            }
            if (added != null && now.isDone() && cluster.leaders().leader(id) != null) {
                apply(new Change.PreferLeader(List.of(id), node));
                return added;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new IllegalStateException(map.name(node) + " leads no group, and the bootstrap of a new group for it"
                + " timed out: check that all nodes are up (balsa status), and try again");
    }

    private Task task(MigrationRequest request) throws IOException, InterruptedException {
        ClusterMap.Group target = groupOf(request.node());
        ClusterMap map = cluster.leaders().map();
        BitSet missing = Slots.without(request.slots(), target.slotSet());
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

    /** Returns the tasks, newest first. */
    synchronized List<Task> tasks() throws IOException, InterruptedException {
        if (tasks.stream().anyMatch(task -> task.state() == State.RUNNING)) {
            // Two queries, because slots that change groups during one query appear in none of its reports.
            List<Map<ClusterMap.Group, SlotReport>> polls = List.of(slotReports(), slotReports());
            tasks.replaceAll(task -> task.state() == State.RUNNING ? updated(task, polls) : task);
        }
        List<Task> ended =
                tasks.stream().filter(task -> task.state() != State.RUNNING).toList();
        tasks.removeAll(ended.subList(0, Math.max(0, ended.size() - ENDED_KEPT)));
        return List.copyOf(tasks.reversed());
    }

    private Task updated(Task task, List<Map<ClusterMap.Group, SlotReport>> polls) {
        BitSet missing = (BitSet) task.request().slots().clone();
        for (Map<ClusterMap.Group, SlotReport> poll : polls) {
            poll.forEach((group, report) -> missing.andNot(
                    group.id() == task.group()
                            ? report.held()
                            : report.requests().getOrDefault(task.group(), new BitSet())));
        }
        if (!missing.isEmpty()) {
            return task.ended(State.CANCELLED);
        }
        // A client that sees the task as done reads the map next, so the map must show the result.
        ClusterMap.Group target = cluster.leaders().map().group(task.group());
        boolean mapped = target != null
                && Slots.without(task.request().slots(), target.slotSet()).isEmpty();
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

    private boolean namesRequests() throws IOException, InterruptedException {
        return cluster.await(metadata.replica().newest(state -> state.supports(Feature.NAMED_MIGRATIONS)));
    }

    /** Reaches also the groups that do not have the request, because it may still be on its way to them. */
    private void withdraw(List<Task> unwanted) throws IOException, InterruptedException {
        if (unwanted.isEmpty()) {
            return;
        }
        boolean named = namesRequests();
        for (int source : cluster.leaders().map().groupIds()) {
            for (Task task : unwanted) {
                if (source != task.group()) {
                    cluster.call(
                            source,
                            SlotMessages.cancel(task.group(), task.request().slots(), task.idIf(named)));
                }
            }
        }
    }

    private Map<ClusterMap.Group, SlotReport> slotReports() throws IOException, InterruptedException {
        return cluster.slotReports(cluster.leaders().map());
    }
}
