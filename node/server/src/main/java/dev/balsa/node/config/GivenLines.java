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
 * Goes through the lines of a configuration, of which a later one wins over an earlier one, and collects what they say
 * and all that is wrong with them. Used once.
 */
final class GivenLines {
    private static final int PROBLEMS_MAX = 20;

    /** Of every directive, defaults included. */
    final Map<String, String> values = new LinkedHashMap<>();
    /** Names of the rows, in the order of the lines. */
    final List<String> names = new ArrayList<>();
    final List<ClusterMap.Node> members = new ArrayList<>();
    final List<ConfigFile.Directive> users = new ArrayList<>();
    /** What was accepted without effect, in one sentence for the log; nothing if there is none. */
    final List<String> warnings;
    private final List<String> problems = new ArrayList<>();
    /** By name: a later line may take back what cannot be done. */
    private final Map<String, String> refused = new LinkedHashMap<>();
    private final List<ConfigFile.Directive> renamed = new ArrayList<>();

    /** @throws ConfigException with all that is wrong, each with its place and what is allowed there */
    GivenLines(List<ConfigFile.Directive> lines) {
        Directives.all().forEach(directive -> values.put(directive.name(), directive.initial()));
        for (ConfigFile.Directive line : lines) {
            Directive directive = Directives.find(line.name());
            if (directive == null) {
                problems.add(line.error("unknown directive '" + line.shownName() + "'"
                        + Spelling.suggestion(line.name())).getMessage());
            } else if (directive.name().equals("rename-command") && line.values().size() == 2) {
                renamed.add(line);
            } else {
                take(directive, line);
            }
        }
        String ignored = Ignored.sentence(Directives.TABLE, lines.stream().map(ConfigFile.Directive::name).toList(),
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
            case Kind.SavePoints _ when names.contains(directive.name()) ->
                    values.merge(directive.name(), text, Kind.SavePoints::merge);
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
