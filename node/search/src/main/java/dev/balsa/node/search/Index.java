package dev.balsa.node.search;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.IndexDefinition;
import dev.balsa.proto.search.IndexInfo;
import dev.balsa.proto.search.IndexingErrors;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.Value;
import dev.balsa.proto.search.Vocabulary;
import dev.balsa.proto.slot.Slots;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/*
 * An index is complete when nothing is left in these queues:
 *
 *     changed     the keys that commands have changed
 *     due         the documents and rejected keys whose key or field has expired by the log time
 *     unscanned   the slots of a new or extended index
 *     orphans     the documents of slots whose keys have been removed without a report
 *
 * Each step reads a key again and replaces its document, so the order of the steps does not matter. Steps also run
 * while searches have paused, whose documents are then retired instead of being changed.
 *
 * The keys of arriving slots are indexed as they come, and their documents are hidden until the group holds the slots.
 * The documents of departed slots are hidden at once, and removed later, even if the slots have returned by then. A
 * search therefore waits for neither.
 *
 * While the scan only adds the fields of FT.ALTER, the earlier fields can be searched.
 */

/**
 * The contents of one index in one replica: a function of its definition and of the keys. Owned by the engine thread.
 */
public final class Index {
    private static final int SCAN_STEP_KEYS = 4;
    private static final int EMPTY_SLOTS_PER_STEP = 256;
    private static final String FULL = "the index has too many documents in this group: add groups";

    private final Keyspace keyspace;
    private final ValueSpace space;
    private final Predicate<Feature> features;
    private final Analyzer analyzer;
    private final List<byte[]> prefixes;
    private final Set<String> stopWords;
    private final Source.Paths paths;
    private final DocumentLimit limit;
    private final OrderedMap entries;
    private final TextIndex texts;
    private final Documents documents;
    private final Views views;
    private final Graphs graphs;
    /** The documents that only views have, the oldest first. */
    private final ArrayDeque<Integer> retired = new ArrayDeque<>();

    private final Map<Integer, VectorField> vectors = new TreeMap<>();

    private final LinkedHashSet<String> changed = new LinkedHashSet<>();
    private final RejectedKeys rejected = new RejectedKeys();
    private final OversizedKeys oversized = new OversizedKeys();
    /** The slots whose keys are indexed. */
    private final BitSet slots = new BitSet();

    private final BitSet unscanned = new BitSet();

    /** The keys that the scan has found, and that have not been read yet. */
    private final ArrayDeque<String> found = new ArrayDeque<>();

    private final IndexingErrors errors = new IndexingErrors();
    private final long createdMillis;
    private IndexDefinition definition;

    /** During a scan, the number of fields that all documents have; 0 if documents may be missing. */
    private int scannedFields;

    private Vocabulary givenSynonyms = Vocabulary.EMPTY;
    private @Nullable Synonyms synonyms;
    private int scannedSlot;
    private long scanPosition;
    /** No document expires before this time. */
    private long expiryMillis = Long.MAX_VALUE;

    Index(
            IndexDefinition definition,
            Keyspace keyspace,
            ValueSpace space,
            Analyzer analyzer,
            DocumentLimit limit,
            Graphs graphs,
            Predicate<Feature> features) {
        this.graphs = graphs;
        this.space = space;
        createdMillis = keyspace.logMillis();
        this.features = features;
        this.limit = limit;
        this.paths = new Source.Paths(limit::check);
        this.definition = definition;
        this.keyspace = keyspace;
        this.analyzer = analyzer;
        prefixes = definition.prefixes().stream().map(Letters::bytes).toList();
        stopWords = new LinkedHashSet<>(
                definition.stopWords().stream().map(analyzer::fold).toList());
        entries = new OrderedMap(space);
        documents = new Documents(space, definition.score());
        texts = new TextIndex(space, analyzer, definition.language());
        views = new Views(keyspace);
        addVectorFields(0);
    }

    private void addVectorFields(int first) {
        for (int number = first; number < definition.fields().size(); number++) {
            Field field = definition.fields().get(number);
            if (field.type() == Field.Type.VECTOR) {
                String name = definition.name() + " " + number;
                vectors.put(
                        number,
                        new VectorField(space, name, field.vectors(), isExact(field), graphs, views::displaced));
            }
        }
    }

    public IndexDefinition definition() {
        return definition;
    }

    /** Returns whether the replicated state has the version of a feature. */
    boolean supports(Feature feature) {
        return features.test(feature);
    }

    /** Returns whether a field has spherical edges or 64-bit vectors, and the replicated state allows them. */
    boolean isExact(Field field) {
        return canBeExact(field) && supports(Feature.EXACT_FIELDS);
    }

    static boolean canBeExact(Field field) {
        return field.type() == Field.Type.GEOSHAPE && field.coordinates() == Field.Coordinates.SPHERICAL
                || field.type() == Field.Type.VECTOR && field.vectors().element() == Field.Element.FLOAT64;
    }

    /** See {@link Shape#validated}. */
    Shape shape(String text, Field field, Shape.Limit shapes) {
        return Shape.validated(text, field.coordinates(), isExact(field), shapes);
    }

    Analyzer analyzer() {
        return analyzer;
    }

    /** Sets the synonym groups, which the next query prepares if they have changed. */
    void synonyms(Vocabulary groups) {
        givenSynonyms = groups;
    }

    Synonyms synonyms() {
        synonyms =
                synonyms != null && synonyms.areFrom(givenSynonyms) ? synonyms : new Synonyms(givenSynonyms, analyzer);
        return synonyms;
    }

    boolean isStopWord(String word) {
        return stopWords.contains(word);
    }

    /** Returns the language of a document. */
    String languageOf(Source source) {
        String own =
                Letters.lower(source.load(definition.languageField(), false).text());
        return IndexDefinition.LANGUAGES.contains(own) ? own : definition.language();
    }

    Value payloadOf(@Nullable Source source) {
        return source == null || definition.payloadField().isEmpty()
                ? Value.NIL
                : source.load(definition.payloadField(), false);
    }

    OrderedMap entries() {
        return entries;
    }

    TextIndex texts() {
        return texts;
    }

    Views views() {
        return views;
    }

    /** Returns a view of the index as it is now. */
    View view() {
        return new View(this, keyspace.nowMillis());
    }

    Documents documents() {
        return documents;
    }

    VectorField vectors(int field) {
        return Objects.requireNonNull(vectors.get(field));
    }

    Stream<VectorField> fieldsWithGraphs() {
        return vectors.values().stream().filter(VectorField::hasGraph);
    }

    /** Returns the number of a key's document, or {@link OrderedMap#ABSENT}. */
    int find(String key) {
        return entries.get(Term.prefix(Term.KEY, key));
    }

    @Nullable
    Source open(String key, Source.Paths parsed) {
        return Source.open(keyspace.database(0), Letters.bytes(key), definition.isOfJson(), parsed);
    }

    /** Returns the figures of FT.INFO. */
    public Partial.Counts counts() {
        Map<String, Double> counts = new TreeMap<>(Map.of(
                IndexInfo.DOCUMENTS, (double) documents.count(),
                IndexInfo.TERMS, (double) texts.lexicon().size(),
                IndexInfo.POSTINGS, (double) texts.postings().size(),
                IndexInfo.TERM_BYTES, (double) entries.memoryBytes() + texts.memoryBytes(),
                IndexInfo.DOCUMENT_BYTES, (double) documents.memoryBytes(),
                IndexInfo.VECTOR_BYTES,
                        vectors.values().stream()
                                .mapToDouble(VectorField::memoryBytes)
                                .sum(),
                IndexInfo.UNLINKED,
                        vectors.values().stream()
                                .mapToDouble(VectorField::unlinked)
                                .sum(),
                IndexInfo.UNSCANNED_SLOTS, (double) Math.max(unscanned.cardinality(), isScanning() ? 1 : 0)));
        errors.addTo(counts);
        return new Partial.Counts(counts, definition.words());
    }

    // -- causes of work ---------------------------------------------------------------------------------------------

    private boolean hasPrefix(byte[] key, int offset, int length) {
        for (byte[] prefix : prefixes) {
            if (length >= prefix.length
                    && Arrays.equals(key, offset, offset + prefix.length, prefix, 0, prefix.length)) {
                return true;
            }
        }
        return false;
    }

    /** Queues a key that is about to change. Returns false if it was queued already or does not belong here. */
    boolean changed(byte[] key, int offset, int length) {
        overwriting(key, offset, length);
        return hasPrefix(key, offset, length)
                && changed.add(new String(key, offset, length, StandardCharsets.ISO_8859_1));
    }

    /** Preserves a key for the searches that have paused. */
    void overwriting(byte[] key, int offset, int length) {
        if (!views.isEmpty() && hasPrefix(key, offset, length)) {
            views.preserve(new String(key, offset, length, StandardCharsets.ISO_8859_1));
        }
    }

    /** @param present the slots whose keys the group has, including those that are arriving or leaving */
    void slotsChanged(BitSet held, BitSet present) {
        BitSet gone = (BitSet) slots.clone();
        gone.andNot(present);
        forget(gone);
        present.stream()
                .filter(slot -> !slots.get(slot) && keyspace.database(0).sizeOfSlot(slot) > 0)
                .forEach(slot -> {
                    unscanned.set(slot);
                    scannedFields = 0;
                });
        slots.or(present);
        documents.show(held);
        oversized.show(held);
    }

    /** Called when the keys of slots are removed without a report of each. */
    void forget(BitSet emptied) {
        if (emptied.intersects(slots)) {
            documents.orphan(emptied);
            oversized.forget(emptied);
            slots.andNot(emptied);
            unscanned.andNot(emptied);
            scanPosition = 0;
        }
    }

    /** Switches to a definition that {@link IndexDefinition#addsFieldsTo} the current one. */
    void extend(IndexDefinition extended) {
        int before = definition.fields().size();
        scannedFields = isScanning() ? scannedFields : before;
        definition = extended;
        addVectorFields(before);
        unscanned.or(slots);
        scanPosition = 0;
    }

    int changedKeys() {
        return changed.size();
    }

    /** Returns whether the index reflects all keys at the log time, and has no other documents. */
    boolean isComplete() {
        return reflects(definition.fields().size()) && documents.orphans().isEmpty();
    }

    /** Returns whether the index has all documents at the log time, and at least this many of their first fields. */
    boolean reflects(int fields) {
        return changed.isEmpty()
                && expiryMillis > keyspace.logMillis()
                && (!isScanning() || scannedFields >= Math.max(1, fields));
    }

    /** Refuses a search of a complete index that would omit a valid document. */
    public void requireAllDocuments() {
        if (supports(Feature.COMPLETE_SEARCH)) {
            oversized.requireNone();
        }
    }

    boolean isScanning() {
        return !unscanned.isEmpty() || !found.isEmpty();
    }

    /** Returns whether the index dates from before a log time, and cannot answer until its scan has ended. */
    boolean isRebuilding(long beforeMillis) {
        return createdMillis < beforeMillis && scannedFields == 0 && isScanning();
    }

    /** Returns whether more than this many keys are left to scan or to remove. */
    boolean lacksMoreThan(int keys) {
        long left = documents.orphans().cardinality();
        for (int slot = unscanned.nextSetBit(0); slot >= 0 && left <= keys; slot = unscanned.nextSetBit(slot + 1)) {
            left += keyspace.database(0).sizeOfSlot(slot);
        }
        return left > keys;
    }

    boolean hasWork() {
        return !isComplete() || vectors.values().stream().anyMatch(VectorField::hasWork);
    }

    /** Returns a time before which no document expires. */
    long expiryMillis() {
        return expiryMillis;
    }

    // -- steps ------------------------------------------------------------------------------------------------------

    /** Does a small part of the work. The time of the keyspace must be the log time. */
    void step() {
        if (!changed.isEmpty()) {
            refresh(changed.removeFirst(), false);
        } else if (expiryMillis <= keyspace.logMillis()) {
            expire();
        } else if (!found.isEmpty()) {
            refresh(found.removeFirst(), true);
        } else if (!unscanned.isEmpty()) {
            scan();
        } else if (!documents.orphans().isEmpty()) {
            refresh(documents.key(documents.orphans().length() - 1), true);
        } else {
            vectors.values().stream().filter(VectorField::hasWork).forEach(VectorField::step);
        }
    }

    /** Updates the time of the next expiry, and reads the document again if that time has come. */
    void expire() {
        byte[] prefix = Term.prefix(Term.EXPIRY, "");
        OrderedMap.Cursor first = entries.from(prefix);
        boolean any = first.next() && first.startsWith(prefix);
        long ofDocument = any ? (long) Term.number(first.key(), Term.FIELD_BYTES) : Long.MAX_VALUE;
        expiryMillis = Math.min(ofDocument, rejected.firstExpiryMillis());
        if (expiryMillis <= keyspace.logMillis()) {
            refresh(expiryMillis == ofDocument ? documents.key(Term.document(first)) : rejected.firstKey(), true);
        }
    }

    private void scan() {
        Database database = keyspace.database(0);
        int slot = unscanned.nextSetBit(0);
        for (int i = 0; i < EMPTY_SLOTS_PER_STEP && slot >= 0 && database.sizeOfSlot(slot) == 0; i++) {
            unscanned.clear(slot);
            slot = unscanned.nextSetBit(slot);
        }
        if (slot >= 0) {
            long from = slot == scannedSlot ? scanPosition : 0;
            scanPosition = database.readStoredSlot(slot, from, SCAN_STEP_KEYS, ref -> {
                byte[] key = database.key(ref);
                if (hasPrefix(key, 0, key.length)) {
                    found.add(Letters.of(key));
                    keyspace.tier().readAhead(database, ref);
                }
            });
            scannedSlot = slot;
            unscanned.set(slot, scanPosition >= 0);
            scanPosition = Math.max(scanPosition, 0);
        }
    }

    private static int slotOf(String key) {
        return Slots.slot(Letters.bytes(key), 0, key.length());
    }

    /** Replaces the document of a key. A key with an invalid value is left out, and one beyond a limit is noted. */
    private void refresh(String key, boolean isScan) {
        int old = find(key);
        Sections before = old == OrderedMap.ABSENT ? Sections.NONE : documents.sections(old);
        int slot = slotOf(key);
        Source source = slots.get(slot) ? open(key, paths) : null;
        long nextExpiry = source == null ? 0 : keyspace.nextExpiryMillis(0, Letters.bytes(key), 0, key.length());
        Extractor extractor = null;
        Document document = null;
        String exceeded = null;
        try {
            if (source != null && documents.freeNumber() >= Postings.DOCUMENTS_MAX) {
                throw SearchException.limit(FULL);
            }
            extractor = source == null ? null : new Extractor(this, source, limit);
            document =
                    extractor == null || !extractor.isAccepted(key) ? null : extractor.extract(key, nextExpiry, before);
        } catch (SearchException | ModuleException invalid) {
            int field = extractor == null ? IndexingErrors.NO_FIELD : extractor.failedField();
            errors.add(field, key, String.valueOf(invalid.getMessage()), keyspace.logMillis(), isScan);
            // A JSON path that has been parsed fails only by its limits.
            exceeded = invalid instanceof SearchException refusal && !refusal.isLimit() ? null : invalid.getMessage();
        }
        oversized.put(key, slot, exceeded);
        if (document != null) {
            store(old, before, document, Objects.requireNonNull(extractor));
        } else if (old != OrderedMap.ABSENT) {
            retire(key, old, before);
            entries.remove(Term.prefix(Term.KEY, key));
        }
        boolean expiryMatters =
                document == null && nextExpiry != 0 && (exceeded != null || nextExpiry != ownExpiry(key));
        rejected.put(key, expiryMatters ? nextExpiry : 0);
        if (nextExpiry != 0) {
            expiryMillis = Math.min(expiryMillis, nextExpiry);
        }
    }

    private long ownExpiry(String key) {
        Database database = keyspace.database(0);
        return database.expireAtMillis(database.findKey(Letters.bytes(key), 0, key.length()));
    }

    private void store(int old, Sections before, Document document, Extractor extractor) {
        boolean isViewed = old != OrderedMap.ABSENT && views.have(old);
        if (isViewed
                && !documents.orphans().get(old)
                && documents.has(old, document)
                && vectors.keySet().stream().allMatch(field -> vectors(field).has(old, extractor.vectors(field)))) {
            return;
        }
        boolean isNew = old == OrderedMap.ABSENT || isViewed;
        int number = isNew ? documents.freeNumber() : old;
        documents.put(number, document);
        document.sections().replace(isNew ? Sections.NONE : before, number, entries, texts);
        vectors.forEach((field, stored) -> stored.put(number, document.key(), extractor.vectors(field)));
        if (isNew) {
            entries.put(Term.prefix(Term.KEY, document.key()), number);
        }
        if (isViewed) {
            retire(document.key(), old, before);
        }
    }

    private void retire(String key, int number, Sections sections) {
        documents.retire(number);
        if (!views.have(number)) {
            remove(number, sections);
            return;
        }
        Section expiry = sections.find(Term.EXPIRY);
        if (expiry != null) {
            new Terms().replace(expiry.terms(), number, entries);
        }
        views.retired(key, number);
        retired.add(number);
    }

    /** Returns whether {@link #collect} can be called. */
    boolean hasGarbage() {
        return !retired.isEmpty() && !views.have(retired.getFirst());
    }

    /** Removes a retired document that no view has any more. */
    void collect() {
        int number = retired.removeFirst();
        remove(number, documents.sections(number));
    }

    private void remove(int number, Sections sections) {
        Sections.NONE.replace(sections, number, entries, texts);
        vectors.values().forEach(field -> field.put(number, "", List.of()));
        documents.remove(number);
    }

    /** Frees a part of an index that is no longer used. Returns false if nothing was left. */
    boolean free(int most) {
        return entries.free(most)
                        + texts.free(most)
                        + documents.free(most)
                        + vectors.values().stream()
                                .mapToInt(field -> field.free(most))
                                .sum()
                > 0;
    }
}
