package dev.balsa.node.command.search;

import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.engine.LexRange;
import dev.balsa.node.engine.SortedSets;
import dev.balsa.proto.search.EditDistance;
import dev.balsa.proto.search.Letters;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/*
 * A dictionary is a sorted set whose scores are 0, so that every server and tool can copy it:
 *
 *     member     text in lower case | 0 | text | 0 | score | 0 | payload
 */

/** Reads an open suggestion dictionary. Used for one command. */
record Suggestions(SortedSets set) {
    private static final String SEPARATOR = "\0";
    /** Follows every text, because UTF-8 never has this byte. */
    private static final String HIGHEST = "\u00ff";

    private static final Pattern SCORE = Pattern.compile("-?0x[01]\\.[0-9a-f]{1,13}p-?[0-9]{1,4}");

    /** A longer member is not a suggestion. */
    private static final int MEMBER_MAX_BYTES = 2 << 20;

    private static final Comparator<Match> WORST_FIRST =
            Comparator.comparingDouble(Match::score).thenComparingInt(match -> -match.rank);

    record Match(int rank, double score) {}

    /** @param payload empty for none */
    record Entry(String text, double score, String payload) {
        /** Returns null for a member that another command has added. */
        static @Nullable Entry of(String member) {
            String[] parts = member.split(SEPARATOR, 4);
            double score =
                    parts.length == 4 && SCORE.matcher(parts[2]).matches() ? Double.parseDouble(parts[2]) : Double.NaN;
            return Double.isNaN(score) ? null : new Entry(parts[1], score, parts[3]);
        }

        /** The hexadecimal form of the score is exact, and the same in every JDK. */
        byte[] member() {
            return Letters.bytes(identity(text) + Double.toHexString(score) + SEPARATOR + payload);
        }
    }

    private static String identity(String text) {
        return Letters.lower(text) + SEPARATOR + text + SEPARATOR;
    }

    /** Returns the member for a text, or null. */
    @Nullable
    String find(String text) {
        int rank = rankOf(identity(text));
        String member = rank < set.size() ? memberAt(rank) : "";
        return member.startsWith(identity(text)) ? member : null;
    }

    /**
     * Returns the best entries that begin with a prefix. An entry ranks lower the longer its rest is, and much lower if
     * it needs an edit. The search skips all members that share a beginning which is too different, as in a trie.
     *
     * @param edits the Levenshtein distance that is tolerated
     */
    List<Match> complete(String prefix, int edits, int most) {
        String folded = Letters.lower(prefix);
        int[] wanted = Letters.decode(folded).codePoints().toArray();
        PriorityQueue<Match> best = new PriorityQueue<>(WORST_FIRST);
        for (int rank = edits == 0 ? rankOf(folded) : 0; rank < set.size(); rank++) {
            String member = memberAt(rank);
            if (edits == 0 && !member.startsWith(folded)) {
                break;
            }
            int[] word =
                    Letters.decode(member.split(SEPARATOR, 2)[0]).codePoints().toArray();
            Comparison found = edits == 0 ? new Comparison(0, 0) : compare(wanted, word, edits);
            Entry entry = found.distance <= edits ? Entry.of(member) : null;
            if (entry != null) {
                double score = entry.score
                        * StrictMath.exp(-2.0 * found.distance)
                        / Math.sqrt(1.0 + Math.abs(word.length - wanted.length));
                best.add(new Match(rank, score));
            } else if (found.hopeless > 0) {
                rank = Math.max(rank, rankOf(Letters.encode(new String(word, 0, found.hopeless)) + HIGHEST) - 1);
            }
            if (best.size() > most) {
                best.remove();
            }
        }
        return best.stream().sorted(WORST_FIRST.reversed()).toList();
    }

    /**
     * @param distance the least distance between the prefix and a beginning of the word
     * @param hopeless the length of a beginning with which no word can match, or 0
     */
    private record Comparison(int distance, int hopeless) {}

    private static Comparison compare(int[] prefix, int[] word, int edits) {
        EditDistance rows = new EditDistance(prefix);
        int distance = prefix.length;
        for (int i = 1; i <= word.length; i++) {
            int least = rows.append(word[i - 1]);
            distance = Math.min(distance, rows.current());
            if (least > edits) {
                return new Comparison(distance, distance > edits ? i : 0);
            }
        }
        return new Comparison(distance, 0);
    }

    /** Returns the rank of the first member that is not less than a text. */
    private int rankOf(String text) {
        byte[] bounds = Letters.bytes("+[" + text);
        LexRange range = new LexRange();
        boolean _ = range.read(bounds, 1, bounds.length - 1, 0, 1);
        return set.size() - set.selectNames(range, false, true);
    }

    Entry entryOf(Match match) {
        return Objects.requireNonNull(Entry.of(memberAt(match.rank)));
    }

    private String memberAt(int rank) {
        set.seek(rank);
        ModuleRows.require(set.member().length() <= MEMBER_MAX_BYTES, CommandError.WRONG_TYPE);
        return Letters.of(set.member().copy());
    }
}
