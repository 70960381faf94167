package dev.balsa.node.cli.data;

import dev.balsa.proto.command.Glob;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The option {@code --match}. */
final class KeyPatterns implements Predicate<byte[]> {
    @Option(
            names = "--match",
            paramLabel = "PATTERN",
            description = "Include only keys that match this pattern, as in KEYS. May be repeated.")
    private List<String> patterns = List.of();

    boolean isEmpty() {
        return patterns.isEmpty();
    }

    @Override
    public boolean test(byte[] key) {
        return patterns.stream()
                .map(pattern -> pattern.getBytes(StandardCharsets.UTF_8))
                .anyMatch(pattern -> Glob.matches(pattern, 0, pattern.length, key, 0, key.length));
    }
}
