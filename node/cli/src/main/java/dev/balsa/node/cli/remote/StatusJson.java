package dev.balsa.node.cli.remote;

import dev.balsa.node.client.Json;
import dev.balsa.node.health.Verdict;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.internal.PlainValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Formats {@code balsa status --json}. Each node has exactly the fields that its release reports. Stateless. */
public final class StatusJson {
    private StatusJson() {}

    public static String of(ClusterReport report, Verdict verdict) {
        List<Map<String, Object>> nodes = new ArrayList<>();
        for (ClusterReport.Answer answer : report.answers()) {
            Map<String, Object> node = Json.object(
                    "id",
                    answer.node().id(),
                    "name",
                    report.map().name(answer.node()),
                    "host",
                    answer.node().host(),
                    "port",
                    answer.node().port(),
                    "cluster-port",
                    answer.node().clusterPort(),
                    "raft-port",
                    answer.node().raftPort(),
                    "state",
                    answer.report() == null ? "down" : "up");
            if (answer.report() == null) {
                node.put("problem", answer.problem());
            } else {
                answer.fields().forEach((name, value) -> {
                    if (!List.of("nodes", "removed-nodes", "id", "name").contains(name)) {
                        node.put(name, value);
                    }
                });
            }
            nodes.add(node);
        }
        List<Map<String, Object>> groups = new ArrayList<>();
        for (ClusterReport.Lead lead : report.leads()) {
            Map<String, Object> group = new LinkedHashMap<>();
            group.put("id", lead.group().id());
            group.put("leader", lead.leader() == null ? null : lead.leader().id());
            if (lead.report() != null) {
                group.putAll(fieldsOf(lead, report));
                group.put("leader", lead.leader() == null ? null : lead.leader().id());
            }
            groups.add(group);
        }
        return Json.indented(Json.object(
                "healthy",
                report.healthy(),
                "health",
                verdict.fields(),
                "epoch",
                report.map().epoch(),
                "nodes",
                nodes,
                "groups",
                groups));
    }

    private static Map<String, Object> fieldsOf(ClusterReport.Lead lead, ClusterReport report) {
        ClusterReport.Answer leader = report.answers().stream()
                .filter(answer -> answer.node().equals(lead.leader()))
                .findFirst()
                .orElseThrow();
        List<?> replicas = (List<?>) Objects.requireNonNull(leader.fields().get("groups"));
        return PlainValues.map(
                replicas.get(Objects.requireNonNull(leader.report()).groups().indexOf(lead.report())));
    }
}
