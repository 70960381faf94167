package dev.balsa.node.state.metadata;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The ACL users of the cluster. They are part of the metadata group's replicated state and empty in the other groups.
 * The frontends interpret the rules. Immutable.
 *
 * @param version counts the changes; while it is 0, each process uses its own configuration
 * @param rules the rules by user name, both with one char per byte (ISO 8859-1); names contain no spaces and rules no
 *     line feeds
 */
public record SharedUsers(long version, SortedMap<String, String> rules) {
    public static final SharedUsers NONE = new SharedUsers(0, new TreeMap<>());

    public SharedUsers {
        rules = Collections.unmodifiableSortedMap(new TreeMap<>(rules));
    }

    /** Returns the next version, in which these users are redefined. Empty rules delete a user. */
    public SharedUsers with(SortedMap<String, String> changed) {
        TreeMap<String, String> all = new TreeMap<>(rules);
        changed.forEach((name, text) -> {
            if (text.isEmpty()) {
                all.remove(name);
            } else {
                all.put(name, text);
            }
        });
        return new SharedUsers(version + 1, all);
    }

    /** Encodes the users for {@link #of}: the version, then one line per user. */
    public byte[] toBytes() {
        StringBuilder text = new StringBuilder().append(version).append('\n');
        rules.forEach((name, rule) -> text.append(name).append(' ').append(rule).append('\n'));
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** @throws IllegalArgumentException if the bytes were not produced by {@link #toBytes} */
    public static SharedUsers of(byte[] bytes) {
        String[] lines = new String(bytes, StandardCharsets.ISO_8859_1).split("\n", -1);
        TreeMap<String, String> rules = new TreeMap<>();
        for (int i = 1; i < lines.length - 1; i++) {
            int space = lines[i].indexOf(' ');
            if (space < 0) {
                throw new IllegalArgumentException("malformed ACL users: a user has no rules");
            }
            rules.put(lines[i].substring(0, space), lines[i].substring(space + 1));
        }
        return new SharedUsers(Long.parseLong(lines[0]), rules);
    }

    /** Omits the password hashes, because the result may be logged. */
    @Override
    public String toString() {
        return "SharedUsers[" + version + ", " + rules.keySet() + "]";
    }
}
