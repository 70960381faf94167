package dev.balsa.node.config;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Ignored;
import dev.balsa.proxy.config.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Processes the lines of a configuration, and collects their values and all errors. A later line overrides an earlier
 * one. Single use.
 */
final class GivenLines {
    private static final int PROBLEMS_MAX = 20;

    /** The values of all directives, including defaults. */
    final Map<String, String> values = new LinkedHashMap<>();
    /** The names of the given directives, in line order. */
    final List<String> names = new ArrayList<>();

    final List<ClusterMap.Node> members = new ArrayList<>();
    final List<ConfigFile.Directive> users = new ArrayList<>();
    /** One log message about the directives without effect; empty if there are none. */
    final List<String> warnings;

    private final List<String> problems = new ArrayList<>();
    /** Errors for unsupported values, by directive name. A later line with a supported value clears the error. */
    private final Map<String, String> refused = new LinkedHashMap<>();

    private final List<ConfigFile.Directive> renamed = new ArrayList<>();

    /** @throws ConfigException with all errors, each with its location and the allowed values */
    GivenLines(List<ConfigFile.Directive> lines) {
        Directives.all().forEach(directive -> values.put(directive.name(), directive.initial()));
        for (ConfigFile.Directive line : lines) {
            Directive directive = Directives.find(line.name());
            if (directive == null) {
                problems.add(
                        line.error("unknown directive '" + line.shownName() + "'" + Spelling.suggestion(line.name()))
                                .getMessage());
            } else if (directive.name().equals("rename-command")
                    && line.values().size() == 2) {
                renamed.add(line);
            } else {
                take(directive, line);
            }
        }
        String ignored = Ignored.sentence(
                Directives.TABLE,
                lines.stream().map(ConfigFile.Directive::name).toList(),
                name -> values.getOrDefault(name, ""));
        warnings = ignored.isEmpty() ? List.of() : List.of(ignored);
        problems.addAll(refused.values());
        if (!renamed.isEmpty()) {
            problems.add(RenamedCommands.advice(renamed));
        }
        if (!problems.isEmpty()) {
            int more = problems.size() - PROBLEMS_MAX;
            throw new ConfigException(String.join("; ", problems.subList(0, Math.min(problems.size(), PROBLEMS_MAX)))
                    + (more > 0 ? "; and " + more + " more" : ""));
        }
    }

    private void take(Directive directive, ConfigFile.Directive line) {
        refused.remove(directive.name());
        String text;
        try {
            text = directive.read(line);
        } catch (ConfigException e) {
            if (directive.kind() instanceof Kind.Only) {
                refused.put(directive.name(), String.valueOf(e.getMessage()));
            } else {
                problems.add(String.valueOf(e.getMessage()));
            }
            return;
        }
        switch (directive.kind()) {
            case Kind.Member _ -> members.add(member(line.values()));
            case Kind.UserRules _ -> users.add(line);
            case Kind.OutputLimits _ -> values.merge(directive.name(), text, Kind.OutputLimits::merge);
            case Kind.Table table -> values.merge(directive.name(), text, table::merge);
            case Kind.SavePoints _
            when names.contains(directive.name()) -> values.merge(directive.name(), text, Kind.SavePoints::merge);
            default -> values.put(directive.name(), text);
        }
        names.add(directive.name());
    }

    private static ClusterMap.Node member(List<String> words) {
        return new ClusterMap.Node(
                words.get(0),
                words.get(1),
                Integer.parseInt(words.get(2)),
                Integer.parseInt(words.get(3)),
                Integer.parseInt(words.get(4)));
    }
}
