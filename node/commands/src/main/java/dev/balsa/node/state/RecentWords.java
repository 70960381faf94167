package dev.balsa.node.state;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A set in the replicated state that keeps its newest words, which have no spaces. Owned by the group's event loop. */
public final class RecentWords {
    private static final int WORDS_MAX = 256;

    private List<String> words = List.of();

    /** Returns an immutable list, oldest first. */
    public List<String> list() {
        return words;
    }

    public void add(String word) {
        if (!words.contains(word)) {
            List<String> more = new ArrayList<>(words.subList(words.size() < WORDS_MAX ? 0 : 1, words.size()));
            more.add(word);
            words = List.copyOf(more);
        }
    }

    byte[] toBytes() {
        return String.join(" ", words).getBytes(StandardCharsets.US_ASCII);
    }

    void restore(byte[] field) {
        words = List.of(new String(field, StandardCharsets.US_ASCII).split(" ", -1));
    }
}
