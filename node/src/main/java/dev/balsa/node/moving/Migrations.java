package dev.balsa.node.moving;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.SlotsShown;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.replication.HostedGroup;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Slots that were ordered to a node, as Redis and Valkey do it. They move by the orders of their groups, whatever
 * becomes of this node; only the list of tasks is in its memory, as it is there. Thread-safe by its lock; blocks.
 */
final class Migrations {
    private static final int ENDED_KEPT = 100;
    private static final int ID_BYTES = 20;

    private final HostedGroup first;
    private final Groups groups;
    private final SecureRandom random = new SecureRandom();
    private final List<Task> tasks = new ArrayList<>();

    enum State { RUNNING, DONE, CANCELLED }

    /** Slots that are to go to a node. */
    record Wish(BitSet slots, String node) {}

    /**
     * A wish, and how far it was when somebody last asked.
     *
     * @param source the node that led the first of its slots
     * @param endMillis 0: it runs
     */
    record Task(String id, Wish wish, int group, String source, long startMillis, State state, long endMillis) {
        Task ended(State how) {
            return new Task(id, wish, group, source, startMillis, how, System.currentTimeMillis());
        }
    }

    /** @param first the group that keeps map and wishes */
    Migrations(HostedGroup first, Groups groups) {
        this.first = first;
        this.groups = groups;
    }

    /** Orders all, or nothing. */
    synchronized List<Task> begin(List<Wish> wishes) throws IOException, InterruptedException {
        ClusterMap map = groups.leaders().map();
        requirePossible(map);
        List<Task> begun = new ArrayList<>();
        Map<ClusterMap.Group, SlotsShown> shown = shown();
        BitSet taken = new BitSet();
        shown.values().forEach(one -> one.orders().values().forEach(taken::or));
        for (Wish wish : wishes) {
            if (taken.intersects(wish.slots())) {
                throw new IllegalStateException("some of these slots are on their way already: wait for the end, or"
                        + " cancel that first");
            }
            taken.or(wish.slots());
            begun.add(task(wish, map));
        }
        try {
            for (Task task : begun) {
                for (ClusterMap.Group source : map.groups()) {
                    order(source, task.group(), task.wish().slots());
                }
            }
        } catch (IOException refused) {
            withdraw(begun);
            throw refused;
        }
        tasks.addAll(begun);
        return begun;
    }

    private void requirePossible(ClusterMap map) throws IOException, InterruptedException {
        if (!Groups.get(first.newest(Keyspace::cluster)).groups().isDone()) {
            throw new IllegalStateException("the number of groups is changing, and slots move with it: wait for the"
                    + " end, or end it with 'balsa cluster cancel'");
        }
        if (!map.nodes().stream().allMatch(node -> Placement.hasAll(map, node.id()))) {
            throw new IllegalStateException("slots move only while every node has every group. First: balsa cluster"
                    + " replicas all --wait 600");
        }
        if (!groups.mayMove().getAsBoolean()) {
            throw new IllegalStateException(SlotSender.MAY_NOT_MOVE);
        }
    }

    /** Of the groups that a node leads, the one with the fewest slots gets them. */
    private Task task(Wish wish, ClusterMap map) {
        ClusterMap.Group target = map.groups().stream().filter(group -> leader(group).equals(wish.node()))
                .min(Comparator.comparingInt(group -> group.slotSet().cardinality()))
                .orElseThrow(() -> new IllegalStateException("node " + wish.node() + " leads no group, and slots belong"
                        + " to groups. Give it one first: balsa cluster groups N, balsa cluster lead GROUP NODE"));
        BitSet missing = without(wish.slots(), target.slotSet());
        if (missing.isEmpty()) {
            throw new IllegalStateException("this node is already the owner of the slot range");
        }
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        String source = leader(Objects.requireNonNull(map.groupOf(missing.nextSetBit(0))));
        return new Task(HexFormat.of().formatHex(id), wish, target.id(), source, System.currentTimeMillis(),
                State.RUNNING, 0);
    }

    private String leader(ClusterMap.Group group) {
        ClusterMap.Node node = groups.leaders().leader(group.id());
        return node == null ? "" : node.id();
    }

    private void order(ClusterMap.Group source, int target, BitSet slots) throws IOException, InterruptedException {
        if (source.id() != target && !slots.isEmpty()) {
            Groups.get(groups.ask(source.id(),
                    words("BALSA", "SLOTS", "ORDER", Slots.text(source.slotSet()), target, Slots.text(slots))));
        }
    }

    /** The newest first. */
    synchronized List<Task> tasks() throws IOException, InterruptedException {
        if (tasks.stream().anyMatch(task -> task.state() == State.RUNNING)) {
            // Twice: slots that change their group between two questions are ordered in neither answer.
            List<Map<ClusterMap.Group, SlotsShown>> looks = List.of(shown(), shown());
            tasks.replaceAll(task -> task.state() == State.RUNNING ? looked(task, looks) : task);
        }
        List<Task> ended = tasks.stream().filter(task -> task.state() != State.RUNNING).toList();
        tasks.removeAll(ended.subList(0, Math.max(0, ended.size() - ENDED_KEPT)));
        return List.copyOf(tasks.reversed());
    }

    private Task looked(Task task, List<Map<ClusterMap.Group, SlotsShown>> looks) {
        BitSet missing = (BitSet) task.wish().slots().clone();
        for (Map<ClusterMap.Group, SlotsShown> look : looks) {
            look.forEach((group, shown) -> missing.andNot(group.id() == task.group() ? shown.held()
                    : shown.orders().getOrDefault(task.group(), new BitSet())));
        }
        if (!missing.isEmpty()) {
            return task.ended(State.CANCELLED);
        }
        // Whoever hears that it is done asks for the map next.
        ClusterMap.Group target = groups.leaders().map().group(task.group());
        boolean mapped = target != null && without(task.wish().slots(), target.slotSet()).isEmpty();
        return mapped ? task.ended(State.DONE) : task;
    }

    /** Returns how many were running. What has moved stays where it is. */
    synchronized int cancel(Predicate<Task> chosen) throws IOException, InterruptedException {
        List<Task> running =
                tasks().stream().filter(task -> task.state() == State.RUNNING && chosen.test(task)).toList();
        withdraw(running);
        tasks.replaceAll(task -> running.contains(task) ? task.ended(State.CANCELLED) : task);
        return running.size();
    }

    /** A group can only cancel all its orders: those of others are given again. */
    private void withdraw(List<Task> unwanted) throws IOException, InterruptedException {
        for (Map.Entry<ClusterMap.Group, SlotsShown> source : shown().entrySet()) {
            Map<Integer, BitSet> left = new LinkedHashMap<>(source.getValue().orders());
            unwanted.forEach(task ->
                    left.computeIfPresent(task.group(), (_, slots) -> without(slots, task.wish().slots())));
            if (!left.equals(source.getValue().orders())) {
                Groups.get(groups.ask(source.getKey().id(), words("BALSA", "SLOTS", "CANCEL")));
                for (Map.Entry<Integer, BitSet> order : left.entrySet()) {
                    order(source.getKey(), order.getKey(), order.getValue());
                }
            }
        }
    }

    private Map<ClusterMap.Group, SlotsShown> shown() throws IOException, InterruptedException {
        Map<ClusterMap.Group, SlotsShown> all = new LinkedHashMap<>();
        for (ClusterMap.Group group : groups.leaders().map().groups()) {
            all.put(group, SlotsShown.of(group, Groups.get(groups.ask(group.id(), words("BALSA", "SLOTS", "SHOW")))));
        }
        return all;
    }

    private static BitSet without(BitSet slots, BitSet others) {
        BitSet rest = (BitSet) slots.clone();
        rest.andNot(others);
        return rest;
    }
}
