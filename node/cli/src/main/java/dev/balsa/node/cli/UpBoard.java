package dev.balsa.node.cli;

import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import java.io.PrintWriter;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tracks the state of the nodes of {@code balsa up}, and prints changes. Thread-safe (synchronized). */
final class UpBoard {
    private record Lead(int node, long term) {}

    private final PrintWriter out;
    private final List<String> names;
    /** The groups of each node. Until a node has replied, key 0 holds the expected groups. */
    private final Map<Integer, Set<Integer>> groups = new HashMap<>();

    private final Map<Integer, Lead> leads = new HashMap<>();
    private final Map<Integer, Long> terms = new HashMap<>();
    private final Set<Integer> up = new HashSet<>();
    private boolean reporting;

    /** @param names the names of the nodes, in the order of their directories */
    UpBoard(PrintWriter out, int groups, List<String> names) {
        this.names = names;
        this.out = out;
        this.groups.put(0, IntStream.range(0, groups).boxed().collect(Collectors.toSet()));
    }

    /** Returns the name of the node in directory {@code number}. */
    String name(int number) {
        return names.get(number - 1);
    }

    /** Prints one line with the time. */
    synchronized void println(String line) {
        plain(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + "  " + line);
    }

    /** Prints one line without the time. */
    synchronized void plain(String line) {
        out.println(line);
        out.flush();
    }

    /** Starts printing individual changes, which are suppressed during startup. */
    synchronized void startReporting() {
        reporting = true;
    }

    /** Returns whether startup is complete. */
    synchronized boolean hasStarted() {
        return reporting;
    }

    /** Called with each status reply of node {@code number}. */
    synchronized void onReport(int number, NodeStatus report) {
        if (up.add(number) && reporting) {
            println(name(number) + " is up");
        }
        groups.remove(0);
        groups.put(number, report.groups().stream().map(group -> group.id()).collect(Collectors.toSet()));
        for (ReplicaStatus group : report.groups()) {
            terms.merge(group.id(), group.term(), Math::max);
            if (group.isLeader()) {
                leads(number, group.id(), group.term());
            }
        }
    }

    private void leads(int number, int group, long term) {
        Lead before = leads.get(group);
        if (before != null && (before.term() > term || before.node() == number)) {
            return;
        }
        leads.put(group, new Lead(number, term));
        if (reporting) {
            println(name(number) + " leads group " + group + " (term " + term + ")");
        }
    }

    /** Called when node {@code number} does not respond. */
    synchronized void down(int number) {
        if (up.remove(number) && reporting) {
            println(name(number) + " is down");
        }
    }

    /** Returns whether node {@code number} responds. */
    synchronized boolean isUp(int number) {
        return up.contains(number);
    }

    private Set<Integer> all() {
        return groups.values().stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the groups without a leader. */
    synchronized List<Integer> unled() {
        return all().stream().filter(group -> !leads.containsKey(group)).toList();
    }

    /** Returns the sum of the groups' terms, which increases with each election. */
    synchronized long terms() {
        return terms.values().stream().mapToLong(Long::longValue).sum();
    }

    /** {@code group 0: 127.0.0.1:6380, group 1: 127.0.0.1:6382}. */
    synchronized String leaders() {
        StringBuilder text = new StringBuilder();
        for (int group : all()) {
            Lead lead = leads.get(group);
            text.append(text.isEmpty() ? "" : ", ")
                    .append("group ")
                    .append(group)
                    .append(": ");
            text.append(lead == null ? "none" : name(lead.node()));
        }
        return text.toString();
    }
}
