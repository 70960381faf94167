package dev.balsa.node.state;

import dev.balsa.proto.command.ScriptKeys;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * The scripts that have recently accessed an undeclared key outside the slots of their declared keys. Operators see
 * them before they add groups. Also holds the <em>trusted</em> scripts, for which a dry run copies no large value,
 * because an expensive one has found only declared keys. Replicated state, owned by the engine thread.
 */
public final class UndeclaredKeyUses {

    private static final int SCRIPTS_MAX = 64;
    private static final long RETENTION_MILLIS = 7 * 24 * 3_600_000L;

    /** By script, the most recent last. */
    private final LinkedHashMap<String, Use> uses = new LinkedHashMap<>();

    private final LinkedHashSet<String> trusted = new LinkedHashSet<>();
    /**
     * The last such access of a script.
     *
     * @param script the SHA-1 digest of a script, or the name of a function
     * @param key one line of text
     */
    public record Use(String script, String key, long logMillis) {}

    public void record(String script, byte[] key, long logMillis) {
        trusted.remove(script);
        add(new Use(script, ScriptKeys.shown(key), logMillis));
    }

    /** Trusts a script, unless it is known to use undeclared keys. */
    public void trust(String script) {
        if (!uses.containsKey(script) && trusted.add(script) && trusted.size() > SCRIPTS_MAX) {
            trusted.removeFirst();
        }
    }

    public boolean isTrusted(String script) {
        return trusted.contains(script);
    }

    private void add(Use use) {
        uses.putLast(use.script, use);
        if (uses.size() > SCRIPTS_MAX) {
            uses.pollFirstEntry();
        }
    }

    /** Returns the uses of the last seven days. */
    public List<Use> recent(long nowMillis) {
        return uses.values().stream()
                .filter(use -> nowMillis - use.logMillis < RETENTION_MILLIS)
                .toList();
    }

    public void clear() {
        uses.clear();
        trusted.clear();
    }

    /** Encodes one line for each use and each trusted script. */
    byte[] toBytes() {
        StringBuilder text = new StringBuilder();
        uses.values().forEach(use -> text.append(use.logMillis + " " + use.script + " " + use.key + "\n"));
        trusted.forEach(script -> text.append(script).append('\n'));
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    void restore(byte[] bytes) {
        for (String line :
                new String(bytes, StandardCharsets.ISO_8859_1).lines().toList()) {
            String[] words = line.split(" ", 3);
            if (words.length == 1) {
                trusted.add(line);
            } else {
                add(new Use(words[1], words[2], Long.parseLong(words[0])));
            }
        }
    }
}
