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
import org.jspecify.annotations.Nullable;

/*
 * An index is complete when nothing is left in these queues:
 *
 *     changed     the keys that commands have changed
 *     due         the documents and rejected keys whose key or field has expired by the log time
 *     swept       all documents, after the group has lost slots
 *     unscanned   the slots of a new or extended index, and those that the group has received
 *
 * Each step reads a key again and replaces its document, so the order of the steps does not matter. No step runs while
 * the index is pinned for searches that have paused.
 *
 * While the scan only adds the fields of FT.ALTER, the earlier fields can be searched.
 */

/**
 * The contents of one index in one replica: a function of its definition and of the keys. Owned by the engine thread.
 */
public final class Index {
    private static final int SCAN_STEP_KEYS = 4;
    private static final int EMPTY_SLOTS_PER_STEP = 256;

    private final Keyspace keyspace;
    private final ValueSpace space;
    private final Predicate<Feature> features;
    private final Analyzer analyzer;
    private final List<byte[]> prefixes;
    private final Set<String> stopWords;
    private final Source.Paths paths;
    private final DocumentLimit limit;
    private final OrderedMap entries;
    private final Documents documents;
    private final Map<Integer, VectorField> vectors = new TreeMap<>();

    private final LinkedHashSet<String> changed = new LinkedHashSet<>();
    private final RejectedKeys rejected = new RejectedKeys();
    private final BitSet slots = new BitSet();
    private final BitSet unscanned = new BitSet();

    /** The keys that the scan has found, and that have not been read yet. */
    private final ArrayDeque<String> found = new ArrayDeque<>();

    private final IndexingErrors errors = new IndexingErrors();
    /** The slots whose documents the sweep reads again. */
    private final BitSet doubtful = new BitSet();

    private IndexDefinition definition;

    /** During a scan, the number of fields that all documents have; 0 if documents may be missing. */
    private int scannedFields;

    private int swept;
    private int scannedSlot;
    private long scanPosition;
    /** No document expires before this time. */
    private long expiryMillis = Long.MAX_VALUE;

    private @Nullable Pin pin;

    Index(
            IndexDefinition definition,
            Keyspace keyspace,
            ValueSpace space,
            Analyzer analyzer,
            DocumentLimit limit,
            Predicate<Feature> features) {
        this.space = space;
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
        documents = new Documents(space);
        addVectorFields(0);
    }

    private void addVectorFields(int first) {
        for (int number = first; number < definition.fields().size(); number++) {
            if (definition.fields().get(number).type() == Field.Type.VECTOR) {
                vectors.put(
                        number,
                        new VectorField(space, definition.fields().get(number).vectors()));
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

    Analyzer analyzer() {
        return analyzer;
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

    OrderedMap entries() {
        return entries;
    }

    Documents documents() {
        return documents;
    }

    VectorField vectors(int field) {
        return Objects.requireNonNull(vectors.get(field));
    }

    /** Returns the number of a key's document, or {@link OrderedMap#ABSENT}. */
    int find(String key) {
        return entries.get(Term.prefix(Term.KEY, key));
    }

    /** Opens a key as it is now, or as it was when the index was pinned. */
    @Nullable
    Source open(String key, Source.Paths parsed) {
        Source copy = pin == null ? null : pin.copyOf(key);
        return copy != null
                ? copy
                : Source.open(keyspace.database(0), Letters.bytes(key), definition.isOfJson(), parsed);
    }

    /** Returns null unless searches have paused. */
    @Nullable
    Pin pin() {
        return pin;
    }

    /** Freezes the complete index until the pin is set to null. */
    void pin(@Nullable Pin changedPin) {
        pin = changedPin;
    }

    /** Returns the figures of FT.INFO. */
    public Partial.Counts counts() {
        Map<String, Double> counts = new TreeMap<>(Map.of(
                IndexInfo.DOCUMENTS, (double) documents.count(),
                IndexInfo.TERM_BYTES, (double) entries.memoryBytes(),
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
        if (pin != null && hasPrefix(key, offset, length)) {
            String name = new String(key, offset, length, StandardCharsets.ISO_8859_1);
            if (find(name) != OrderedMap.ABSENT) {
                pin.preserve(name, parsed -> open(name, parsed));
            }
        }
    }

    /** @param moved the slots that have arrived, departed, or both */
    void slotsChanged(BitSet held, BitSet moved) {
        if (moved.intersects(slots)) {
            doubtful.or(moved);
            swept = 0;
        }
        slots.clear();
        slots.or(held);
        unscanned.or(moved);
        unscanned.and(held);
        scanPosition = 0;
        scannedFields = moved.intersects(held) ? 0 : scannedFields;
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

    /** Returns whether the index reflects all keys at the log time. */
    boolean isComplete() {
        return reflects(definition.fields().size());
    }

    /** Returns whether the index has all documents at the log time, and at least this many of their first fields. */
    boolean reflects(int fields) {
        return changed.isEmpty()
                && doubtful.isEmpty()
                && expiryMillis > keyspace.logMillis()
                && (!isScanning() || scannedFields >= Math.max(1, fields));
    }

    private boolean isScanning() {
        return !unscanned.isEmpty() || !found.isEmpty();
    }

    /** Returns whether its scan and its sweep have more than this many keys left. */
    boolean lacksMoreThan(int keys) {
        long left = doubtful.isEmpty() ? 0 : documents.count();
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
        } else if (!doubtful.isEmpty()) {
            sweep();
        } else if (!found.isEmpty()) {
            refresh(found.removeFirst(), true);
        } else if (!unscanned.isEmpty()) {
            scan();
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

    private void sweep() {
        int number = documents.all().nextSetBit(swept);
        swept = number + 1;
        if (number < 0) {
            doubtful.clear();
        } else if (doubtful.get(slotOf(documents.key(number)))) {
            refresh(documents.key(number), true);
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
            scanPosition = database.readSlot(slot, slot == scannedSlot ? scanPosition : 0, SCAN_STEP_KEYS, ref -> {
                byte[] key = database.key(ref);
                if (hasPrefix(key, 0, key.length)) {
                    found.add(Letters.of(key));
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

    /** Replaces the document of a key. A key with an invalid value or too much text is left out. */
    private void refresh(String key, boolean isScan) {
        int old = find(key);
        Sections before = old == OrderedMap.ABSENT ? Sections.NONE : documents.sections(old);
        Source source = slots.get(slotOf(key)) ? open(key, paths) : null;
        long nextExpiry = source == null ? 0 : keyspace.nextExpiryMillis(0, Letters.bytes(key), 0, key.length());
        Extractor extractor = null;
        Document document = null;
        try {
            extractor = source == null ? null : new Extractor(this, source, limit);
            document =
                    extractor == null || !extractor.isAccepted(key) ? null : extractor.extract(key, nextExpiry, before);
        } catch (SearchException | ModuleException invalid) {
            int field = extractor == null ? IndexingErrors.NO_FIELD : extractor.failedField();
            errors.add(field, key, String.valueOf(invalid.getMessage()), keyspace.logMillis(), isScan);
        }
        store(key, old, before, document, document == null ? null : extractor);
        rejected.put(key, document == null && nextExpiry != 0 && nextExpiry != ownExpiry(key) ? nextExpiry : 0);
        if (nextExpiry != 0) {
            expiryMillis = Math.min(expiryMillis, nextExpiry);
        }
    }

    private long ownExpiry(String key) {
        Database database = keyspace.database(0);
        return database.expireAtMillis(database.find(Letters.bytes(key), 0, key.length()));
    }

    private void store(
            String key, int old, Sections before, @Nullable Document document, @Nullable Extractor extractor) {
        if (old == OrderedMap.ABSENT && document == null) {
            return;
        }
        int number = old == OrderedMap.ABSENT ? documents.freeNumber() : old;
        if (document == null) {
            documents.remove(number);
            entries.remove(Term.prefix(Term.KEY, key));
        } else {
            documents.put(number, document);
            if (old == OrderedMap.ABSENT) {
                entries.put(Term.prefix(Term.KEY, key), number);
            }
        }
        (document == null ? Sections.NONE : document.sections()).replace(before, number, entries);
        vectors.forEach(
                (field, stored) -> stored.put(number, extractor == null ? List.of() : extractor.vectors(field)));
    }

    /** Frees a part of an index that is no longer used. Returns false if nothing was left. */
    boolean free(int most) {
        return entries.free(most)
                        + documents.free(most)
                        + vectors.values().stream()
                                .mapToInt(field -> field.free(most))
                                .sum()
                > 0;
    }
}
