package dev.balsa.node.cli;

import dev.balsa.proto.internal.NodeReport;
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

/** What {@code balsa up} knows of its nodes, and tells when it changes. Thread-safe by its lock. */
final class UpBoard {
    private record Lead(int node, long term) {}

    private final PrintWriter out;
    /** Those of each node; before one has answered, those that the cluster is taken to have. */
    private final Map<Integer, Set<Integer>> groups = new HashMap<>();
    private final Map<Integer, Lead> leads = new HashMap<>();
    private final Map<Integer, Long> terms = new HashMap<>();
    private final Set<Integer> up = new HashSet<>();
    private boolean telling;

    UpBoard(PrintWriter out, int groups) {
        this.out = out;
        this.groups.put(0, IntStream.range(0, groups).boxed().collect(Collectors.toSet()));
    }

    /** Prints one line with the time. */
    synchronized void say(String line) {
        out.println(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + "  " + line);
        out.flush();
    }

    /** Prints a line as it is. */
    synchronized void plain(String line) {
        out.println(line);
        out.flush();
    }

    /** From now on changes are told one by one; until then they are the start. */
    synchronized void startReporting() {
        telling = true;
    }

    /** Whether the start is over. */
    synchronized boolean calm() {
        return telling;
    }

    /** Node {@code number} has answered. */
    synchronized void onReport(int number, NodeReport report) {
        if (up.add(number) && telling) {
            say("node " + number + " is up");
        }
        groups.remove(0);
        groups.put(number, report.groups().stream().map(group -> (int) group.number("id")).collect(Collectors.toSet()));
        for (NodeReport group : report.groups()) {
            terms.merge((int) group.number("id"), group.number("term"), Math::max);
            if (group.text("role").equals("leader")) {
                leads(number, (int) group.number("id"), group.number("term"));
            }
        }
    }

    private void leads(int number, int group, long term) {
        Lead before = leads.get(group);
        if (before != null && (before.term() > term || before.node() == number)) {
            return;
        }
        leads.put(group, new Lead(number, term));
        if (telling) {
            say("node " + number + " leads group " + group + " (term " + term + ")");
        }
    }

    /** Node {@code number} does not answer. */
    synchronized void down(int number) {
        if (up.remove(number) && telling) {
            say("node " + number + " is down");
        }
    }

    /** Whether node {@code number} answers. */
    synchronized boolean isUp(int number) {
        return up.contains(number);
    }

    private Set<Integer> all() {
        return groups.values().stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The groups that nobody leads. */
    synchronized List<Integer> unled() {
        return all().stream().filter(group -> !leads.containsKey(group)).toList();
    }

    /** Grows with each term that a node tells of: an election was held. */
    synchronized long terms() {
        return terms.values().stream().mapToLong(Long::longValue).sum();
    }

    /** {@code group 0: node 1, group 1: node 3}. */
    synchronized String leaders() {
        StringBuilder text = new StringBuilder();
        for (int group : all()) {
            Lead lead = leads.get(group);
            text.append(text.isEmpty() ? "" : ", ").append("group ").append(group).append(": ");
            text.append(lead == null ? "nobody" : "node " + lead.node());
        }
        return text.toString();
    }
}
