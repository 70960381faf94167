package dev.balsa.node.cli.remote;

import static dev.balsa.node.cli.remote.TextTable.number;
import static dev.balsa.node.cli.remote.TextTable.text;

import dev.balsa.node.health.Health;
import dev.balsa.node.metrics.EventLog;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.node.status.Units;
import dev.balsa.proto.internal.InternalCommand;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the screen of {@code balsa top}: load, nodes, groups, memory by key prefix, slow requests and events. */
public final class TopTable {
    /** The commands sent to each node in addition to the status query. */
    public static final List<List<String>> QUESTIONS = List.of(
            List.of(InternalCommand.CONTAINER, "HISTORY", "600"),
            List.of(InternalCommand.CONTAINER, "KEYS", "100"),
            List.of(InternalCommand.CONTAINER, "SLOW", "5"),
            List.of(InternalCommand.CONTAINER, "EVENTS", "5"),
            List.of("HOTKEYS", "GET"),
            List.of("CONFIG", "GET", "cluster-slot-stats-enabled"));

    /** {@link #QUESTIONS}, and one that fails unless the nodes {@linkplain #hasSlotStats count by slot}. */
    public static final List<List<String>> QUESTIONS_WITH_SLOTS = Stream.concat(
                    QUESTIONS.stream(),
                    Stream.of(List.of("CLUSTER", "SLOT-STATS", "ORDERBY", "cpu-usec", "LIMIT", "5")))
            .toList();

    private static final int HISTORY = 0;
    private static final int KEYS = 1;
    private static final int SLOW = 2;
    private static final int EVENTS = 3;
    private static final int HOT_KEYS = 4;
    private static final int SLOT_SETTING = 5;
    private static final int SLOTS = 6;

    private static final String HEIGHTS = "▁▂▃▄▅▆▇█";
    private static final int LINES_MAX = 5;
    private static final int LABEL_COLUMNS = 24;
    private static final int CHART_COLUMNS_MAX = 120;
    private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    private final ClusterReport report;
    private final int columns;
    private final StringBuilder text = new StringBuilder();

    /** One metric of a reply to BALSA HISTORY. It has no points if the node has not answered. */
    private record History(long last, long step, List<?> points) {
        static History of(ClusterReport.Answer answer, String metric) {
            Map<String, Object> reply = answer.map(HISTORY);
            return reply.get("last") instanceof Long last
                            && reply.get("step") instanceof Long step
                            && reply.get("figures") instanceof Map<?, ?> all
                            && all.get(metric) instanceof List<?> points
                    ? new History(last, step, points)
                    : new History(0, 0, List.of());
        }
    }

    private TopTable(ClusterReport report, int columns) {
        this.report = report;
        this.columns = columns;
    }

    /** @param report includes the replies to {@link #QUESTIONS} */
    public static String of(ClusterReport report, int columns) {
        TopTable table = new TopTable(report, columns);
        table.metrics();
        table.nodes();
        table.groups();
        table.memory();
        table.hotKeys();
        table.slots();
        table.slow();
        table.events();
        return table.text
                .toString()
                .lines()
                .map(line -> line.length() > columns ? line.substring(0, columns - 1) + "…" : line)
                .collect(Collectors.joining("\n", "", "\n"));
    }

    public static boolean hasSlotStats(ClusterReport report) {
        return report.answers().stream()
                .anyMatch(answer -> answer.map(SLOT_SETTING).containsValue("yes"));
    }

    private void metrics() {
        text.append(Health.of(report).problems().isEmpty() ? "● healthy" : "✕ unhealthy")
                .append("  ")
                .append(many(report.map().nodes().size(), "node"))
                .append(", ")
                .append(many(report.map().groups().size(), "group"))
                .append(", ")
                .append(CLOCK.format(Instant.now().atZone(ZoneId.systemDefault())))
                .append("\n\n");
        Map<Long, Long> requests = past("requests", Long::sum);
        Map<Long, Long> micros = past("request-micros", Long::sum);
        micros.replaceAll((time, sum) -> sum / Math.max(1, requests.getOrDefault(time, 1L)));
        chart("requests/s", requests, String.format(Locale.ROOT, "%,d", last(requests)));
        chart("mean latency", micros, micros(last(micros)));
        Map<Long, Long> used = past("used-bytes", Math::max);
        chart("memory", used, Units.size(last(used)));
        Map<Long, Long> clients = past("clients", Long::sum);
        chart("connections", clients, String.format(Locale.ROOT, "%,d", last(clients)));
    }

    private static String many(int number, String thing) {
        return number + " " + thing + (number == 1 ? "" : "s");
    }

    private void chart(String label, Map<Long, Long> past, String now) {
        List<Long> points = new ArrayList<>(past.values());
        int room = Math.clamp(columns - LABEL_COLUMNS, 1, CHART_COLUMNS_MAX);
        List<Long> shown = points.subList(Math.max(0, points.size() - room), points.size());
        long most = shown.stream().mapToLong(Long::longValue).max().orElse(0);
        text.append(String.format(Locale.ROOT, "%-13s %8s  ", label, now));
        shown.forEach(point -> text.append(HEIGHTS.charAt((int) (point * (HEIGHTS.length() - 1) / Math.max(1, most)))));
        text.append('\n');
    }

    /** Returns a metric by time over all nodes, without the newest point, which some have not reported yet. */
    private Map<Long, Long> past(String figure, LongBinaryOperator together) {
        TreeMap<Long, Long> sums = new TreeMap<>();
        for (ClusterReport.Answer answer : report.answers()) {
            History history = History.of(answer, figure);
            List<?> points = history.points;
            for (int i = 0; i < points.size(); i++) {
                long time = history.last - history.step * (points.size() - 1 - i);
                if (points.get(i) instanceof Long value && value >= 0) {
                    sums.merge(time, value, (a, b) -> together.applyAsLong(a, b));
                }
            }
        }
        if (report.answers().size() > 1 && sums.size() > 1) {
            sums.pollLastEntry();
        }
        return sums;
    }

    private static long last(Map<Long, Long> past) {
        return past.isEmpty() ? 0 : ((TreeMap<Long, Long>) past).lastEntry().getValue();
    }

    private void nodes() {
        TextTable table = new TextTable(
                text("NODE", 0),
                number("LEADS", 0),
                number("REQUESTS/S", 0),
                number("CLIENTS", 1),
                number("MEMORY", 0),
                number("PROCESS", 2),
                number("CPU", 3),
                text("", 0));
        for (ClusterReport.Answer answer : report.answers()) {
            NodeStatus status = answer.report();
            String name = report.map().name(answer.node());
            if (status == null) {
                table.row(name, "", "", "", "", "", "", "✕ " + answer.problem());
                continue;
            }
            long leads =
                    status.groups().stream().filter(ReplicaStatus::isLeader).count();
            table.row(
                    name,
                    Long.toString(leads),
                    String.format(Locale.ROOT, "%,d", newest(answer, "requests")),
                    Long.toString(status.clients()),
                    Units.size(status.usedBytes()),
                    Units.size(status.residentBytes()),
                    newest(answer, "cpu-millis") / 10 + "%",
                    StatusTable.problems(status));
        }
        text.append('\n').append(table.in(columns));
    }

    private static long newest(ClusterReport.Answer answer, String figure) {
        List<?> points = History.of(answer, figure).points;
        return !points.isEmpty() && points.getLast() instanceof Long value ? Math.max(0, value) : 0;
    }

    private void groups() {
        TextTable table = new TextTable(
                text("GROUP", 0),
                text("SLOTS", 1),
                text("LEADER", 0),
                number("KEYS", 0),
                number(StatusTable.hasTier(report) ? "DATA" : "MEMORY", 0),
                number("LOG", 2),
                text("FOLLOWERS", 0));
        for (ClusterReport.Lead lead : report.leads()) {
            ReplicaStatus group = lead.report();
            String id = Integer.toString(lead.group().id());
            String slots = StatusTable.slots(lead.group());
            if (group == null || lead.leader() == null) {
                table.row(id, slots, "✕ none", "", "", "", "no quorum of members is reachable");
            } else {
                table.row(
                        id,
                        slots,
                        StatusTable.name(report, lead.leader().id()),
                        String.format(Locale.ROOT, "%,d", group.keys()),
                        Units.size(group.usedBytes()),
                        Units.size(group.logBytes()),
                        StatusTable.followers(report, group));
            }
        }
        text.append('\n').append(table.in(columns));
    }

    private void memory() {
        Map<String, long[]> sums = new HashMap<>();
        for (ClusterReport.Answer answer : report.answers()) {
            if (answer.map(KEYS).get("prefixes") instanceof List<?> prefixes) {
                for (Object prefix : prefixes) {
                    if (prefix instanceof List<?> row
                            && row.get(1) instanceof Long keys
                            && row.get(2) instanceof Long bytes) {
                        long[] sum = sums.computeIfAbsent(shown(row.getFirst()), _ -> new long[2]);
                        sum[0] += keys;
                        sum[1] += bytes;
                    }
                }
            }
        }
        TextTable table = new TextTable(text("KEYS THAT BEGIN WITH", 0), number("MEMORY", 0), number("KEYS", 0));
        sums.entrySet().stream()
                .sorted(Comparator.comparingLong(row -> -row.getValue()[1]))
                .limit(LINES_MAX)
                .forEach(row -> table.row(
                        row.getKey(),
                        Units.size(row.getValue()[1]),
                        String.format(Locale.ROOT, "%,d", row.getValue()[0])));
        section(table, sums.isEmpty());
    }

    /** Shows the results of HOTKEYS, if a session has been started. */
    private void hotKeys() {
        for (String metric : List.of("by-cpu-time-us", "by-net-bytes")) {
            Map<String, Long> sums = new HashMap<>();
            for (ClusterReport.Answer answer : report.answers()) {
                for (Object session : answer.list(HOT_KEYS)) {
                    List<?> pairs = session instanceof Map<?, ?> fields && fields.get(metric) instanceof List<?> list
                            ? list
                            : List.of();
                    for (int i = 0; i + 1 < pairs.size(); i += 2) {
                        sums.merge(shown(pairs.get(i)), pairs.get(i + 1) instanceof Long value ? value : 0L, Long::sum);
                    }
                }
            }
            boolean isTime = metric.endsWith("-us");
            heaviest("HOT KEY", isTime ? "TIME" : "TRAFFIC", sums, isTime ? TopTable::micros : Units::size);
        }
    }

    private void slots() {
        Map<String, Long> sums = new HashMap<>();
        for (ClusterReport.Answer answer : report.answers()) {
            for (Object item : answer.list(SLOTS)) {
                if (item instanceof List<?> row
                        && row.getLast() instanceof Map<?, ?> metrics
                        && metrics.get("cpu-usec") instanceof Long micros
                        && micros > 0) {
                    sums.put(shown(row.getFirst()), micros);
                }
            }
        }
        heaviest("BUSY SLOT", "TIME", sums, TopTable::micros);
    }

    private void heaviest(String title, String column, Map<String, Long> weights, LongFunction<String> unit) {
        TextTable table = new TextTable(text(title, 0), number(column, 0));
        weights.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(LINES_MAX)
                .forEach(row -> table.row(row.getKey(), unit.apply(row.getValue())));
        section(table, weights.isEmpty());
    }

    private void slow() {
        TextTable table = new TextTable(text("SLOW", 0), number("TOOK", 0), text("MOST OF IT", 0), text("REQUEST", 0));
        List<List<?>> all = newest(SLOW);
        for (List<?> request : all) {
            String most = request.get(2) instanceof Map<?, ?> steps
                    ? steps.entrySet().stream()
                            .max(Comparator.comparingLong(step -> step.getValue() instanceof Long value ? value : 0))
                            .map(step ->
                                    step.getKey() + " " + micros(step.getValue() instanceof Long value ? value : 0))
                            .orElse("")
                    : "";
            String words = request.get(3) instanceof List<?> list
                    ? String.join(" ", list.stream().map(TopTable::shown).toList())
                    : "";
            table.row(clock(request), micros(request.get(1) instanceof Long value ? value : 0), most, words);
        }
        section(table, all.isEmpty());
    }

    private void events() {
        TextTable table = new TextTable(text("SINCE", 0), text("WHAT HAPPENED", 0));
        List<List<?>> all = newest(EVENTS);
        all.forEach(event -> table.row(clock(event), shown(event.get(2))));
        section(table, all.isEmpty());
    }

    private void section(TextTable table, boolean empty) {
        if (!empty) {
            text.append('\n').append(table.in(columns));
        }
    }

    /** Returns the newest rows from all nodes. Each row begins with its timestamp. */
    private List<List<?>> newest(int question) {
        List<List<?>> all = new ArrayList<>();
        for (ClusterReport.Answer answer : report.answers()) {
            String here = report.map().name(answer.node());
            for (Object item : answer.list(question)) {
                if (item instanceof List<?> row && row.size() > 2) {
                    all.add(row.stream()
                            .map(value ->
                                    value instanceof String sentence ? sentence.replace("this node", here) : value)
                            .toList());
                }
            }
        }
        all.sort(Comparator.comparingLong(row -> row.getFirst() instanceof Long millis ? -millis : 0));
        // Every node reports a change of the cluster.
        Set<Object> changes = new HashSet<>();
        all.removeIf(row -> EventLog.CLUSTER.equals(row.get(1)) && !changes.add(row.get(2)));
        return all.subList(0, Math.min(LINES_MAX, all.size()));
    }

    private static String clock(List<?> row) {
        return row.getFirst() instanceof Long millis
                ? CLOCK.format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()))
                : "";
    }

    private static String micros(long micros) {
        return micros < 1_000
                ? micros + " us"
                : String.format(Locale.ROOT, micros < 10_000 ? "%.1f ms" : "%.0f ms", micros / 1e3);
    }

    /** Replaces control characters, because clients choose the names and must not control the terminal. */
    private static String shown(Object text) {
        return String.valueOf(text).replaceAll("\\p{C}", "?");
    }
}
