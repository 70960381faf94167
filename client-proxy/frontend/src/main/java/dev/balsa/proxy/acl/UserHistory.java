package dev.balsa.proxy.acl;

import dev.balsa.proto.acl.Password;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * Digests of the {@link UserParts} that the users of a cluster have had. They tell a new definition in a configuration
 * from an outdated one. Thread-safe.
 */
final class UserHistory {
    private static final int DIGESTS_MAX = 10_000;
    private static final int DIGITS = 16;
    private static final String COMPLETE = "complete";

    /** The oldest comes first. */
    private final SequencedSet<String> digests = new LinkedHashSet<>();

    private boolean complete;

    /** Adds both definitions of each user that differs. */
    synchronized void addChanges(Map<String, String> before, Map<String, String> after) {
        before.forEach((name, rules) -> addUnless(name, rules, after));
        after.forEach((name, rules) -> addUnless(name, rules, before));
    }

    private void addUnless(String name, String rules, Map<String, String> others) {
        if (!rules.equals(others.get(name))) {
            UserParts parts = UserParts.of(rules);
            add(digest(name, parts.state()));
            add(digest(name, parts.rights()));
            parts.passwords().forEach(password -> add(digest(name, password)));
        }
    }

    private void add(String digest) {
        digests.addLast(digest);
        if (digests.size() > DIGESTS_MAX) {
            digests.removeFirst();
        }
    }

    synchronized boolean contains(String name, String part) {
        return digests.contains(digest(name, part));
    }

    private static String digest(String name, String part) {
        return Password.hash((name + " " + part).getBytes(StandardCharsets.ISO_8859_1))
                .substring(0, DIGITS);
    }

    /** Records that the history began before the first change of the users. Earlier releases kept none. */
    synchronized void markComplete() {
        complete = true;
    }

    synchronized boolean isComplete() {
        return complete;
    }

    /** Encodes the history for {@link #merge}. */
    synchronized List<String> entries() {
        List<String> entries = new ArrayList<>(digests);
        if (complete) {
            entries.add(COMPLETE);
        }
        return entries;
    }

    synchronized void merge(List<String> entries) {
        complete |= entries.contains(COMPLETE);
        entries.stream().filter(entry -> !entry.equals(COMPLETE)).forEach(this::add);
    }
}
