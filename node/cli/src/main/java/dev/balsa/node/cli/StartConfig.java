package dev.balsa.node.cli;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.config.Arguments;
import dev.balsa.proxy.config.ConfigFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The startup configuration from all sources: the file, then the environment, then the arguments. Later sources take
 * precedence. Immutable.
 *
 * @param file null if there is none
 * @param lines the directives in that order
 */
record StartConfig(@Nullable Path file, List<ConfigFile.Directive> lines) {
    private static final String INPUT = "-";

    /**
     * @param words the command line: an optional file, then directives. A dash as the first or last word reads standard
     *     input, which overrides the file
     */
    static StartConfig of(List<String> words, Map<String, String> environment) {
        boolean named = !words.isEmpty() && !words.getFirst().startsWith("-");
        Path file = named ? Path.of(words.getFirst()) : null;
        List<ConfigFile.Directive> lines = new ArrayList<>();
        if (file != null) {
            lines.addAll(ConfigFile.read(file));
        }
        lines.addAll(EnvironmentDirectives.read(environment));
        List<String> rest = named ? words.subList(1, words.size()) : words;
        boolean first = !rest.isEmpty() && !named && rest.getFirst().equals(INPUT);
        boolean last = !first && !rest.isEmpty() && rest.getLast().equals(INPUT);
        if (first || last) {
            lines.addAll(ConfigFile.read(System.in, "standard input"));
        }
        lines.addAll(Arguments.parse(rest.subList(first ? 1 : 0, rest.size() - (last ? 1 : 0))));
        return new StartConfig(file == null ? null : file.toAbsolutePath().normalize(), List.copyOf(lines));
    }

    /** Returns the node configuration, with a default {@code maxmemory} that fits the container's memory limit. */
    NodeConfig node() {
        List<ConfigFile.Directive> all = new ArrayList<>(lines);
        if (lines.stream().noneMatch(line -> line.name().equals("maxmemory"))) {
            all.addAll(0, MemoryLimit.directives());
        }
        NodeConfig config = NodeConfig.of(all, file);
        MemoryLimit.warnOf(config.maxMemoryBytes());
        return config;
    }
}
