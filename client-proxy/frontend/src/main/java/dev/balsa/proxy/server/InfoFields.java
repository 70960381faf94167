package dev.balsa.proxy.server;

import dev.balsa.proxy.metrics.InfoText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The text of an INFO reply as sections of fields, so that it can be edited. Owned by one thread. */
final class InfoFields {
    private final Map<String, Map<String, String>> sections = new LinkedHashMap<>();

    InfoFields(String text) {
        Map<String, String> section = new LinkedHashMap<>();
        for (String line : text.split("\r\n", -1)) {
            int colon = line.indexOf(':');
            if (line.startsWith("# ")) {
                section = sections.computeIfAbsent(line.substring(2), _ -> new LinkedHashMap<>());
            } else if (colon > 0) {
                // A name can repeat, as "module" does. Its further lines stay attached to the first value.
                section.merge(line.substring(0, colon), line.substring(colon + 1), (first, _) -> first + "\r\n" + line);
            }
        }
    }

    boolean has(String section) {
        return sections.containsKey(section);
    }

    /** Returns the modifiable fields of a section. Changes to a missing section have no effect. */
    Map<String, String> section(String title) {
        return sections.getOrDefault(title, new LinkedHashMap<>());
    }

    /** Adds the numbers of another text, also those in lines such as {@code db0:keys=1}. Means are weighted. */
    InfoFields plus(InfoFields other) {
        other.sections.forEach((title, fields) -> fields.forEach((name, value) ->
                sections.computeIfAbsent(title, _ -> new LinkedHashMap<>()).merge(name, value, InfoFields::sum)));
        return this;
    }

    private static String sum(String left, String right) {
        if (!left.contains("=")) {
            return Long.toString(Long.parseLong(left) + Long.parseLong(right));
        }
        Map<String, String> parts = parts(left);
        Map<String, String> more = parts(right);
        double ttls = sumOfTtls(parts) + sumOfTtls(more);
        more.forEach((name, value) -> parts.merge(name, value, InfoFields::sum));
        parts.computeIfPresent(
                "avg_ttl",
                (_, _) -> Long.toString(
                        Math.round(ttls / Math.max(1, Double.parseDouble(parts.getOrDefault("expires", "0"))))));
        return line(parts);
    }

    private static double sumOfTtls(Map<String, String> database) {
        return Double.parseDouble(database.getOrDefault("avg_ttl", "0"))
                * Double.parseDouble(database.getOrDefault("expires", "0"));
    }

    static Map<String, String> parts(String line) {
        Map<String, String> parts = new LinkedHashMap<>();
        for (String part : line.split(",", -1)) {
            parts.put(part.substring(0, part.indexOf('=')), part.substring(part.indexOf('=') + 1));
        }
        return parts;
    }

    static String line(Map<String, String> parts) {
        return parts.entrySet().stream()
                .map(part -> part.getKey() + "=" + part.getValue())
                .collect(Collectors.joining(","));
    }

    @Override
    public String toString() {
        InfoText text = new InfoText();
        sections.forEach((title, fields) -> {
            text.section(title);
            fields.forEach(text::field);
        });
        return text.toString();
    }
}
