package dev.balsa.node.search;

import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.SearchRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The words of a text and those that match a query, from which a reply is cut and marked. Used for one text. */
final class Passages {
    /** An estimate of the heap for a word and for its share of the fragments. */
    private static final int WORD_BYTES = 32;

    private final String text;
    private final HeapBudget budget;
    private final BitSet matches = new BitSet();
    private final StringBuilder out = new StringBuilder();

    /** The start and the end of each word. */
    private int[] bounds = new int[64];

    private int count;

    /** The words from a first to a last match. */
    private record Fragment(int first, int last, int matches) {}

    Passages(String text, HeapBudget budget) {
        this.text = text;
        this.budget = budget;
    }

    void addWord(int start, int end) {
        budget.spend(WORD_BYTES);
        bounds = 2 * count == bounds.length ? Arrays.copyOf(bounds, 2 * bounds.length) : bounds;
        bounds[2 * count] = start;
        bounds[2 * count++ + 1] = end;
    }

    /** @param withNext whether the match includes the next word, as a bigram does */
    void markLast(boolean withNext) {
        matches.set(count - 1, withNext ? count + 1 : count);
    }

    String whole(SearchRequest.@Nullable Highlight highlight) {
        write(0, text.length(), 0, highlight);
        return out.toString();
    }

    /** Returns the fragments with the most matches, in the order of the text; without a match, its beginning. */
    String best(SearchRequest.Summary summary, SearchRequest.@Nullable Highlight highlight) {
        if (matches.isEmpty()) {
            long words = (long) summary.fragments() * summary.words();
            return words >= count ? text : text.substring(0, end((int) words - 1));
        }
        List<Fragment> chosen = fragments(summary.words()).stream()
                .sorted(Comparator.comparingInt(fragment -> -fragment.matches))
                .limit(summary.fragments())
                .sorted(Comparator.comparingInt(Fragment::first))
                .toList();
        int unused = 0;
        for (int i = 0; i < chosen.size(); i++) {
            Fragment fragment = chosen.get(i);
            int context = (summary.words() - (fragment.last - fragment.first + 1)) / 2;
            int first = Math.max(unused, fragment.first - context);
            unused = Math.min(i + 1 < chosen.size() ? chosen.get(i + 1).first : count, fragment.last + 1 + context);
            write(start(first), end(unused - 1), first, highlight);
            append(summary.separator(), 0, summary.separator().length());
        }
        return out.toString();
    }

    private List<Fragment> fragments(int words) {
        List<Fragment> fragments = new ArrayList<>();
        for (int match = matches.nextSetBit(0); match >= 0; match = matches.nextSetBit(match + 1)) {
            if (fragments.isEmpty() || match - fragments.getLast().first >= words) {
                fragments.add(new Fragment(match, match, 1));
            } else {
                Fragment open = fragments.removeLast();
                fragments.add(new Fragment(open.first, match, open.matches + 1));
            }
        }
        return fragments;
    }

    /** Copies a range of the text that begins at or before a word. Matches without text between them share tags. */
    private void write(int from, int to, int word, SearchRequest.@Nullable Highlight highlight) {
        int at = from;
        for (int match = matches.nextSetBit(word); highlight != null && match >= 0 && end(match) <= to; ) {
            int last = match;
            while (matches.get(last + 1) && start(last + 1) <= end(last) && end(last + 1) <= to) {
                last++;
            }
            int start = Math.max(at, start(match));
            append(text, at, start);
            append(highlight.open(), 0, highlight.open().length());
            at = end(last);
            append(text, start, at);
            append(highlight.close(), 0, highlight.close().length());
            match = matches.nextSetBit(last + 1);
        }
        append(text, at, to);
    }

    private void append(String source, int from, int to) {
        budget.spend(2L * (to - from));
        out.append(source, from, to);
    }

    private int start(int word) {
        return bounds[2 * word];
    }

    private int end(int word) {
        return bounds[2 * word + 1];
    }
}
