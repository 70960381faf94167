package dev.balsa.node.health;

import dev.balsa.node.client.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The health of a cluster at one moment. Immutable.
 *
 * @param problems the most urgent first
 * @param notes states that an operator has chosen or that pass by themselves
 * @param tolerance the number of further nodes that may fail without stopping a group
 */
public record Verdict(List<Problem> problems, List<String> notes, int tolerance) {

    /** @param subject the node, group or setting that has the problem */
    public record Problem(Check check, String subject, String message) {}

    public Verdict {
        problems = problems.stream()
                .distinct()
                .sorted(Comparator.comparing(Problem::check))
                .toList();
        notes = List.copyOf(notes);
    }

    public Check.Severity severity() {
        return problems.isEmpty()
                ? Check.Severity.OK
                : problems.getFirst().check().severity();
    }

    public String summary() {
        if (!problems.isEmpty()) {
            return problems.getFirst().message()
                    + (problems.size() == 1
                            ? ""
                            : problems.size() == 2
                                    ? " (and 1 more problem)"
                                    : " (and " + (problems.size() - 1) + " more problems)");
        }
        return "all groups accept writes; "
                + (tolerance == 0
                        ? "no node may fail"
                        : tolerance == 1 ? "1 node may fail" : tolerance + " nodes may fail");
    }

    /** Returns the fields of BALSA HEALTH and of the JSON status. */
    public Map<String, Object> fields() {
        return Json.object(
                "verdict",
                severity().label(),
                "summary",
                summary(),
                "tolerance",
                tolerance,
                "problems",
                problems.stream()
                        .map(problem -> Json.object(
                                "check",
                                problem.check().label(),
                                "severity",
                                problem.check().severity().label(),
                                "subject",
                                problem.subject(),
                                "message",
                                problem.message(),
                                "remedy",
                                problem.check().remedy(),
                                "alert",
                                problem.check().alert()))
                        .toList(),
                "notes",
                notes);
    }
}
