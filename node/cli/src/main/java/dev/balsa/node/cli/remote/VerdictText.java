package dev.balsa.node.cli.remote;

import dev.balsa.node.health.Check;
import dev.balsa.node.health.Verdict;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Formats a health verdict for a terminal. Stateless. */
public final class VerdictText {

    private static final String NEXT = "  next: ";

    private VerdictText() {}

    /** Gives each problem one line, for grep. Its remedy follows the last problem of its kind, and is wrapped. */
    public static String of(Verdict verdict, int columns) {
        List<Verdict.Problem> problems = verdict.problems();
        StringBuilder text = new StringBuilder(problems.isEmpty() ? "OK: " + verdict.summary() + "\n" : "");
        for (int i = 0; i < problems.size(); i++) {
            Check check = problems.get(i).check();
            text.append(check.severity())
                    .append(": ")
                    .append(problems.get(i).message())
                    .append('\n');
            if (i + 1 == problems.size() || problems.get(i + 1).check() != check) {
                wrap(check.remedy(), columns, text);
            }
        }
        return text.toString();
    }

    /** A quoted command stays on one line. */
    private static void wrap(String sentence, int columns, StringBuilder text) {
        StringBuilder line = new StringBuilder(NEXT);
        for (String word : Pattern.compile("\\(?'[^']*'\\S*|\\S+")
                .matcher(sentence)
                .results()
                .map(MatchResult::group)
                .toList()) {
            if (line.length() > NEXT.length() && line.length() + word.length() > columns) {
                text.append(line.toString().stripTrailing()).append('\n');
                line = new StringBuilder(" ".repeat(NEXT.length()));
            }
            line.append(word).append(' ');
        }
        text.append(line.toString().stripTrailing()).append('\n');
    }
}
