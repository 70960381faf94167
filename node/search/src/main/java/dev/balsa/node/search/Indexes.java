package dev.balsa.node.search;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.search.Catalog;
import dev.balsa.proto.search.IndexDefinition;
import dev.balsa.proto.slot.Slots;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The search indexes of one replica, over database 0. The catalog is replicated state. The contents are derived from it
 * and from the keys, and exist only after the first search or background step. Owned by the engine thread.
 */
public final class Indexes {
    /** The changed keys that may wait when the next entry is applied, and that a search therefore takes itself. */
    private static final int BACKLOG_KEYS = 8;
    /** The steps that a search spends on an incomplete index before it reports that. */
    private static final int SEARCH_STEPS = 256;

    private static final long SEARCH_STEPS_NANOS = 1_000_000;
    /** The keys that a transaction or a script may have to index at once, while all clients wait. */
    private static final int INLINE_KEYS_MAX = 128;

    private static final int FREE_STEP = 64;
    /** Background work stops below this much free address space, so that the log can still be applied. */
    private static final long FREE_MIN_BYTES = 64 << 20;

    private final Keyspace keyspace;
    private final Ownership ownership;
    /** A space of its own, because snapshots never read an index. */
    private final ValueSpace space;

    private final Analyzer analyzer = new Analyzer();
    private final DocumentLimit limit = new DocumentLimit();
    private final Map<String, Index> contents = new TreeMap<>();
    private final ArrayDeque<Index> dropped = new ArrayDeque<>();
    private final Graphs graphs = new Graphs(
            () -> contents.values().stream().flatMap(Index::fieldsWithGraphs).toList());
    private final LongSearches searches;
    private LongSupplier nanos = () -> 0;
    private ClusterVersion version = ClusterVersion.V1;
    /** The steps that may still hold back the next entry: two for each key that the last one has queued. */
    private long owedSteps;
    /** The parsed form of the keyspace's definitions, which a loader may replace. */
    private Catalog catalog = Catalog.EMPTY;
    /** Whether {@link #contents} has an index for each definition. */
    private boolean started = true;

    private int slotsVersion;
    private boolean wasReceiving;

    /** The slots of the group. */
    public interface Ownership {
        /** Returns a number that changes whenever the held slots do; 0 while all count as held. */
        int version();

        boolean isReceiving();

        BitSet held();

        BitSet heldOrLeaving();

        BitSet coming();
    }

    public Indexes(Keyspace keyspace, Ownership ownership) {
        this.keyspace = keyspace;
        this.ownership = ownership;
        this.space = new ValueSpace(keyspace.slabs(), keyspace.slabs()::free);
        this.searches = new LongSearches(keyspace, () -> nanos.getAsLong());
    }

    /**
     * Lets searches pause. Without this call they always run to their ends.
     *
     * @param monotonicNanos the clock that ends slices of work
     * @param onPause called when a search needs calls of {@link #step}
     */
    public void sliceBy(LongSupplier monotonicNanos, Runnable onPause) {
        nanos = monotonicNanos;
        searches.onPause(onPause);
    }

    public LongSearches searches() {
        return searches;
    }

    public Graphs graphs() {
        return graphs;
    }

    /** Refuses a definition whose JSON paths are malformed. */
    public static void check(IndexDefinition index) {
        Source.Paths paths = new Source.Paths(_ -> {});
        index.fields().stream().filter(_ -> index.isOfJson()).forEach(field -> paths.get(field.identifier()));
    }

    @SuppressWarnings("ReferenceEquality") // the array is replaced, never modified
    public Catalog catalog() {
        byte[] stored = keyspace.indexDefinitions();
        if (stored != catalog.toBytes()) {
            catalog(Catalog.of(stored));
        }
        return catalog;
    }

    public void catalog(Catalog changed) {
        catalog = changed;
        keyspace.indexDefinitions(changed.toBytes());
        for (Index index : List.copyOf(contents.values())) {
            String name = index.definition().name();
            if (changed.has(name) && changed.index(name).addsFieldsTo(index.definition())) {
                searches.cancel(index);
                index.extend(changed.index(name));
            } else if (!changed.has(name) || !changed.index(name).equals(index.definition())) {
                drop(index);
            }
        }
        started = contents.size() == changed.indexes().size();
    }

    private void drop(Index index) {
        searches.cancel(index);
        contents.remove(index.definition().name());
        dropped.add(index);
        index.fieldsWithGraphs().forEach(field -> graphs.changed(field.linked()));
    }

    /** Returns the memory on the heap. That outside the heap is part of the keyspace's. */
    public long heapBytes() {
        return space.heapBytes();
    }

    // -- changes of the keyspace ------------------------------------------------------------------------------------

    /** Returns whether {@link #changed} must be called. */
    public boolean isActive() {
        return !contents.isEmpty();
    }

    public void changed(int database, byte[] key, int offset, int length) {
        if (database == 0) {
            for (Index index : contents.values()) {
                owedSteps += index.changed(key, offset, length) ? 2 : 0;
            }
        }
    }

    /** See {@link dev.balsa.node.engine.KeyObserver#overwriting}. */
    public void overwriting(int database, byte[] key, int offset, int length) {
        if (database == 0 && searches.hasWork()) {
            contents.values().forEach(index -> index.overwriting(key, offset, length));
        }
    }

    /** Called with the cluster version of the replicated state. */
    public void version(ClusterVersion raised) {
        boolean becomesExact = raised.supports(Feature.EXACT_FIELDS) && !version.supports(Feature.EXACT_FIELDS);
        version = raised;
        boolean hasOtherValues = becomesExact
                && (analyzer.useAllCases()
                        || contents.values().stream()
                                .flatMap(index -> index.definition().fields().stream())
                                .anyMatch(Index::canBeExact));
        boolean hasOversized = raised.supports(Feature.MEMORY_BUDGET) && limit.enforce();
        boolean hasOtherWords = raised.supports(Feature.TEXT_ANALYSIS) && analyzer.useUnicode();
        if (hasOversized || hasOtherWords || hasOtherValues) {
            replaced();
        }
    }

    /** Called when database 0 gets other keys. */
    public void replaced() {
        List.copyOf(contents.values()).forEach(this::drop);
        started = catalog().indexes().isEmpty();
    }

    // -- work -------------------------------------------------------------------------------------------------------

    /** Creates the contents of new definitions, and tells all contents of slots that have migrated. */
    private void follow() {
        Collection<IndexDefinition> definitions = catalog().indexes();
        if (!contents.isEmpty() && (slotsVersion != ownership.version() || wasReceiving != ownership.isReceiving())) {
            followSlots();
        }
        if (!started) {
            started = true;
            for (IndexDefinition definition : definitions) {
                contents.computeIfAbsent(
                        definition.name(),
                        _ -> new Index(
                                definition,
                                keyspace,
                                space,
                                analyzer,
                                limit,
                                graphs,
                                feature -> version.supports(feature)));
            }
            followSlots();
        }
    }

    private void followSlots() {
        if (slotsVersion != ownership.version()) {
            contents.values().forEach(searches::cancel);
        }
        slotsVersion = ownership.version();
        wasReceiving = ownership.isReceiving();
        BitSet held = ownership.held();
        if (slotsVersion == 0) {
            held.set(0, Slots.COUNT);
        }
        BitSet present = ownership.heldOrLeaving();
        present.or(ownership.coming());
        present.or(held);
        contents.values().forEach(index -> index.slotsChanged(held, present));
    }

    /** Called when an import of slots begins, whose earlier keys have just been removed. */
    public void importing(BitSet slots) {
        contents.values().forEach(index -> index.forget(slots));
        followSlots();
    }

    public boolean hasWork() {
        if (keyspace.indexDefinitions().length == 0) {
            return !dropped.isEmpty();
        }
        follow();
        return !dropped.isEmpty()
                || searches.hasWork()
                || contents.values().stream().anyMatch(index -> mayStep(index) || index.hasGarbage());
    }

    private boolean mayStep(Index index) {
        return index.hasWork() && hasRoom();
    }

    /** Returns whether an index that was defined before a log time is being built, and so cannot be searched. */
    public boolean areRebuilding(long beforeMillis) {
        return !contents.isEmpty()
                && hasRoom()
                && contents.values().stream().anyMatch(index -> index.isRebuilding(beforeMillis));
    }

    /** Returns whether the indexes have found all keys, and have room for further work. */
    public boolean areScanned() {
        follow();
        return hasRoom() && contents.values().stream().noneMatch(Index::isScanning);
    }

    /** Returns whether an index has work that waits for free memory. */
    public boolean lacksMemory() {
        return !contents.isEmpty() && !hasRoom() && contents.values().stream().anyMatch(Index::hasWork);
    }

    private boolean hasRoom() {
        return keyspace.freeBytes()
                > Math.min(FREE_MIN_BYTES, keyspace.slabs().memory().byteSize() / 8);
    }

    /** Does a small part of the background work. */
    public void step() {
        if (!dropped.isEmpty() && !dropped.getFirst().free(FREE_STEP)) {
            dropped.removeFirst();
        }
        follow();
        searches.step();
        contents.values().stream().filter(Index::hasGarbage).forEach(Index::collect);
        keyspace.atLogTime(
                () -> contents.values().stream().filter(this::mayStep).forEach(Index::step));
    }

    /** Returns whether the next entry must wait for {@link #catchUp}, which slows writers to the indexes' pace. */
    public boolean holdsBackWrites() {
        if (owedSteps > 0 && contents.values().stream().noneMatch(this::isBehind)) {
            owedSteps = 0;
        }
        return owedSteps > 0;
    }

    private boolean isBehind(Index index) {
        return index.changedKeys() > BACKLOG_KEYS && mayStep(index);
    }

    /** Indexes a key that an entry has changed. */
    public void catchUp() {
        owedSteps--;
        follow();
        keyspace.atLogTime(() ->
                contents.values().stream().filter(this::isBehind).findFirst().ifPresent(Index::step));
    }

    /** Updates the documents that have expired. Required before the log time is set back, which would hide that. */
    public void removeExpired() {
        for (Index index : contents.values()) {
            while (index.expiryMillis() <= keyspace.logMillis()) {
                index.expire();
            }
        }
    }

    /** Returns the contents of an index, which may be incomplete. */
    public Index index(String name) {
        follow();
        Index index = Objects.requireNonNull(contents.get(catalog.index(name).name()));
        index.synonyms(catalog.synonyms(name));
        return index;
    }

    /** Returns the names of the indexes that a transaction or a script could not complete quickly. */
    public List<String> building() {
        if (!hasWork()) {
            return List.of();
        }
        return contents.values().stream()
                .filter(index -> index.lacksMoreThan(INLINE_KEYS_MAX))
                .map(index -> index.definition().name())
                .toList();
    }

    /**
     * Tries to complete an index, and returns whether a search that {@link Search#hasItsFields} can begin. Like any
     * read, this reports a document that has expired by the clock but not by the log time.
     *
     * @param always true to complete it however long that takes
     */
    public boolean complete(Index index, boolean always) {
        if (always) {
            // What a query reads is limited, and must not include documents that only this replica has.
            searches.finish(index);
            while (index.hasGarbage()) {
                index.collect();
            }
        }
        long began = nanos.getAsLong();
        keyspace.atLogTime(() -> {
            for (int steps = 0; !index.isComplete() && (always || mayStepForSearch(steps, began)); steps++) {
                index.step();
            }
            if (index.reflects(0) && index.expiryMillis() != Long.MAX_VALUE) {
                index.expire();
            }
        });
        keyspace.dependsOnExpiry(index.expiryMillis());
        return index.reflects(0);
    }

    private boolean mayStepForSearch(int steps, long beganNanos) {
        return hasRoom()
                && steps < SEARCH_STEPS
                && (steps < BACKLOG_KEYS || nanos.getAsLong() - beganNanos < SEARCH_STEPS_NANOS);
    }
}
