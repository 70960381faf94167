package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.SearchException;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Schedules the reading of an index's postings and entries, and limits how much a query reads. The index may change
 * between the steps. Used for one query.
 */
final class Scans {
    /** The limit of the entries that a query reads: about a second. It is the same on every replica. */
    private static final long ENTRIES_MAX = 100_000_000;

    private static final int ENTRIES_PER_STEP = 512;
    private static final int TERM_ENTRIES = 100;
    /** Searching a list for one document takes as long as reading this many postings. */
    private static final int LOOKUP_POSTINGS = 64;
    /** The kept postings take at most as much heap as four sets of documents. */
    private static final int DOCUMENTS_PER_KEPT_POSTING = 8;

    private final Index index;
    private final Agenda agenda;
    private final Lexicon lexicon;
    private final Postings postings;
    /** Whether the limit must be reached exactly where earlier releases reach it. */
    private final boolean countsAsBefore;

    private final int[] batch = new int[Postings.BLOCK_MAX];
    /** By term. Scores need the postings again that a conjunction has found in a long list. */
    private final Map<Integer, Found> found = new TreeMap<>();
    /** How many more postings may be kept. */
    private int room;

    private long spent;

    /** The postings of a term among some candidates. */
    private record Found(DocumentSet among, IntBuffer postings) {}

    /** Receives postings. */
    interface Visitor {
        void accept(int[] postings, int count);
    }

    Scans(Index index, Agenda agenda) {
        this.index = index;
        this.agenda = agenda;
        lexicon = index.texts().lexicon();
        postings = index.texts().postings();
        room = index.documents().count() / DOCUMENTS_PER_KEPT_POSTING;
        countsAsBefore = !index.supports(Feature.SEARCH_PAGES);
    }

    void spend(long entries) {
        spent += entries;
        if (spent > ENTRIES_MAX) {
            throw SearchException.limit(
                    "ERR the query reads more than " + ENTRIES_MAX + " index entries: use fewer or longer patterns");
        }
    }

    /** Counts the reading of a document's terms, which is faster than that of entries. */
    void spendOnText(int terms) {
        spend(countsAsBefore ? terms : Math.ceilDiv(terms, 16));
    }

    // -- text -------------------------------------------------------------------------------------------------------

    /** Returns the number of a term, or {@link OrderedMap#ABSENT}. */
    int find(int field, String term) {
        return lexicon.find(field, term);
    }

    /** Returns the numbers of a term in the fields, each of which may be {@link OrderedMap#ABSENT}. */
    int[] findForReading(List<Integer> fields, String term) {
        int[] numbers = new int[fields.size()];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = find(fields.get(i), term);
            spend(TERM_ENTRIES + (long) count(numbers[i]));
        }
        return numbers;
    }

    int count(int term) {
        return term == OrderedMap.ABSENT ? 0 : postings.count(term);
    }

    long postingsOf(List<Integer> fields, String term) {
        return fields.stream().mapToLong(field -> count(find(field, term))).sum();
    }

    /** Adds the candidates that have a term in one of the fields. */
    void having(List<Integer> fields, String term, DocumentSet among, DocumentSet to) {
        having(findForReading(fields, term), among, to);
    }

    private void having(int[] terms, DocumentSet among, DocumentSet to) {
        for (int term : terms) {
            postings(term, among, (some, count) -> {
                for (int i = 0; i < count; i++) {
                    to.add(Postings.document(some[i]));
                }
            });
        }
    }

    /** Counts the documents of a view that have a term in one of the fields. */
    void countDocuments(List<Integer> fields, String term, View view, IntConsumer result) {
        int[] numbers = Arrays.stream(findForReading(fields, term))
                .filter(number -> count(number) > 0)
                .toArray();
        if (numbers.length == 0 || numbers.length == 1 && view.isExact()) {
            result.accept(numbers.length == 0 ? 0 : count(numbers[0]));
            return;
        }
        DocumentSet having = view.documents().none();
        having(numbers, view.documents(), having);
        agenda.then(() -> result.accept(having.count()));
    }

    /** Visits the postings of the candidates. The set must be complete. */
    void postings(int term, DocumentSet among, Visitor visitor) {
        if (count(term) == 0) {
            return;
        }
        Found known = found.get(term);
        if (known != null && known.among.hasAll(among)) {
            reread(known.postings.duplicate(), among, visitor);
        } else if (known == null && among.count() <= room && count(term) > Postings.BLOCK_MAX) {
            room -= among.count();
            IntBuffer kept = IntBuffer.allocate(among.count());
            read(term, among, (some, count) -> {
                kept.put(some, 0, count);
                visitor.accept(some, count);
            });
            agenda.then(() -> found.put(term, new Found(among, kept.flip())));
        } else {
            read(term, among, visitor);
        }
    }

    private void reread(IntBuffer kept, DocumentSet among, Visitor visitor) {
        agenda.repeat(() -> {
            int count = Math.min(batch.length, kept.remaining());
            kept.get(batch, 0, count);
            visitor.accept(batch, filter(count, among));
            return kept.hasRemaining();
        });
    }

    private void read(int term, DocumentSet among, Visitor visitor) {
        boolean looksUp = count(term) > Postings.BLOCK_MAX && among.count() < count(term) / LOOKUP_POSTINGS;
        int[] from = {0};
        agenda.repeat(() -> {
            from[0] = looksUp ? lookUp(term, among, from[0], visitor) : readBlock(term, among, from[0], visitor);
            return from[0] >= 0;
        });
    }

    /** Returns the document to continue with, or -1. */
    private int readBlock(int term, DocumentSet among, int from, Visitor visitor) {
        int count = postings.read(term, from, batch);
        if (count == 0) {
            return -1;
        }
        int next = Postings.document(batch[count - 1]) + 1;
        visitor.accept(batch, index.documents().areOnly(among) ? count : filter(count, among));
        return next;
    }

    /** Moves the postings of the candidates to the start of the batch, and returns their number. */
    private int filter(int count, DocumentSet among) {
        int kept = 0;
        for (int first = 0; first < count; first += Long.SIZE) {
            // A loop without branches and stores lets the processor overlap the reads of the bitmap.
            long wanted = 0;
            for (int i = Math.min(count, first + Long.SIZE) - 1; i >= first; i--) {
                wanted = wanted << 1 | among.bit(Postings.document(batch[i]));
            }
            for (; wanted != 0; wanted &= wanted - 1) {
                batch[kept++] = batch[first + Long.numberOfTrailingZeros(wanted)];
            }
        }
        return kept;
    }

    private int lookUp(int term, DocumentSet among, int from, Visitor visitor) {
        int kept = 0;
        int document = among.next(from);
        for (int i = 0; i < LOOKUP_POSTINGS && document >= 0; i++, document = among.next(document + 1)) {
            batch[kept] = postings.find(term, document);
            kept += batch[kept] == 0 ? 0 : 1;
        }
        visitor.accept(batch, kept);
        return document;
    }

    // -- entries ----------------------------------------------------------------------------------------------------

    /** Adds the candidates that have a tag. */
    void tagged(int field, String tag, DocumentSet among, DocumentSet to) {
        spend(TERM_ENTRIES);
        byte[] prefix = Term.prefix(field, tag + '\0');
        scan(index.entries(), prefix, entry -> entry.startsWith(prefix), entry -> {
            if (Term.textLength(entry) == tag.length() && among.has(Term.document(entry))) {
                to.add(Term.document(entry));
            }
        });
    }

    /** Adds the candidates that have an accepted entry whose first number is in a range. */
    void between(int field, double least, double most, Predicate<byte[]> accepts, DocumentSet among, DocumentSet to) {
        byte[] prefix = Term.prefix(field, "");
        scan(
                index.entries(),
                Term.prefix(field, Term.ofNumber(least)),
                entry -> entry.startsWith(prefix) && Term.number(entry.key(), Term.FIELD_BYTES) <= most,
                entry -> {
                    if (among.has(Term.document(entry)) && accepts.test(entry.key())) {
                        to.add(Term.document(entry));
                    }
                });
    }

    /** Visits each term of a field that begins with a text, including those that only other views have. */
    void terms(int field, String beginning, Consumer<String> visitor) {
        if (index.definition().fields().get(field).type() != Field.Type.TEXT) {
            tags(field, beginning, _ -> true, visitor);
            return;
        }
        byte[] prefix = Term.prefix(field, beginning);
        scan(lexicon.ordered(), prefix, entry -> entry.startsWith(prefix), entry -> {
            // The lexicon also has the stems of words that only occur in other languages by now.
            int count = postings.count(entry.value());
            spend(count == 0 ? -1 : countsAsBefore ? count - 1 : 0);
            if (count > 0) {
                int length = entry.length() - Term.FIELD_BYTES;
                visitor.accept(new String(entry.key(), Term.FIELD_BYTES, length, StandardCharsets.ISO_8859_1));
            }
        });
    }

    /** Visits each tag of a field that begins with a text, and that an accepted entry has. */
    void tags(int field, String beginning, Predicate<OrderedMap.Cursor> accepts, Consumer<String> visitor) {
        byte[] prefix = Term.prefix(field, beginning);
        byte[][] previous = {{}};
        scan(index.entries(), prefix, entry -> entry.startsWith(prefix), entry -> {
            if ((Term.textLength(entry) != previous[0].length - 3 || !entry.startsWith(previous[0]))
                    && accepts.test(entry)) {
                String term = Term.text(entry);
                previous[0] = Term.prefix(field, term + '\0');
                visitor.accept(term);
            }
        });
    }

    /** Visits the entries from a key on, as long as they satisfy a condition. Each step opens a cursor of its own. */
    private void scan(
            OrderedMap map, byte[] from, Predicate<OrderedMap.Cursor> within, Consumer<OrderedMap.Cursor> visitor) {
        byte[][] next = {from};
        agenda.repeat(() -> {
            OrderedMap.Cursor entry = map.from(next[0]);
            for (int i = 0; entry.next() && within.test(entry); i++) {
                if (i == ENTRIES_PER_STEP) {
                    next[0] = Arrays.copyOf(entry.key(), entry.length());
                    return true;
                }
                visitor.accept(entry);
                spend(1);
            }
            return false;
        });
    }
}
