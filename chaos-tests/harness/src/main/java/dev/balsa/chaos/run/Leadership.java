package dev.balsa.chaos.run;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's election as the leader of a group, parsed from its log.
 *
 * @param group the group's name, such as {@code g0}
 * @param wanted whether the previous leader transferred leadership, as it does to a preferred leader
 */
record Leadership(Instant at, int node, String group, long term, boolean wanted) {
    private static final Pattern LEADS = Pattern.compile("^(\\S+Z) .* group (\\w+): leads in term (\\d+)$");
    private static final Pattern HANDED = Pattern.compile("^(\\S+Z) .* group (\\w+): leadership handed to ");
    /** The tolerance between the two log lines. The previous leader logs a transfer only after it has completed. */
    private static final Duration HANDED_WITHIN = Duration.ofSeconds(5);

    private record Handed(Instant at, String group) {}

    /** @param logs the lines of each node's log, node 1 first */
    static List<Leadership> read(List<List<String>> logs) {
        List<Handed> handed = new ArrayList<>();
        List<Leadership> all = new ArrayList<>();
        for (int i = 0; i < logs.size(); i++) {
            for (String line : logs.get(i)) {
                Matcher leads = LEADS.matcher(line);
                Matcher hands = HANDED.matcher(line);
                if (leads.find()) {
                    all.add(new Leadership(
                            Instant.parse(leads.group(1)),
                            i + 1,
                            leads.group(2),
                            Long.parseLong(leads.group(3)),
                            false));
                } else if (hands.find()) {
                    handed.add(new Handed(Instant.parse(hands.group(1)), hands.group(2)));
                }
            }
        }
        return all.stream()
                .map(taken -> handed.stream().anyMatch(taken::follows) ? taken.asWanted() : taken)
                .toList();
    }

    private boolean follows(Handed handed) {
        return handed.group.equals(group)
                && Duration.between(at, handed.at).abs().compareTo(HANDED_WITHIN) < 0;
    }

    private Leadership asWanted() {
        return new Leadership(at, node, group, term, true);
    }
}
