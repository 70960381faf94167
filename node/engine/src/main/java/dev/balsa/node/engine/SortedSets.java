package dev.balsa.node.engine;

import dev.balsa.node.engine.value.CountedTree;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.LargeSortedSet;
import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.engine.value.Score;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.proto.resp.RedisDouble;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/*
 * A small sorted set is an ordered listpack of member, score, member, score ...; a score is stored as an integer entry
 * or as its shortest text. A large one is a LargeSortedSet. Both support these operations:
 *
 *     open     one set at a time; MISSING opens an empty one
 *     find     a member: its score and position
 *     select   a range by score or name, as ranks [from, from + count)
 *     seek     a rank, then step in either direction
 *     change   set a score, remove ranks, store a whole set
 *
 * Operations on a listpack are O(n), with n at most zset-max-listpack-entries; on a large set they are O(log n).
 */

/** Sorted set operations for commands, in either encoding. Reused across sets; owned by the engine thread. */
public final class SortedSets {
    /** Listpack entries per member. */
    private static final int STEP = 2;

    /** The limit up to which Redis stores integral scores as integers. */
    private static final double WHOLE_MAX = 0x1p62;

    private final Keyspace keyspace;
    private final MemorySegment memory;
    private final Listpack listpack;

    private @Nullable Database database;
    private byte[] key = new byte[0];
    private int keyOffset;
    private int keyLength;
    private long ref;
    private long at; // of the listpack
    private @Nullable LargeSortedSet large;
    private int size;

    // The position set by find() and seek().
    private boolean found;
    private double score;
    private long element;
    private long place;
    private final CountedTree.Cursor cursor = new CountedTree.Cursor();
    private final StringView view;

    // The range chosen by the select methods.
    private int from;
    private int count;

    private byte[] name = new byte[64];
    private int nameLength;
    private byte[] text = new byte[64];
    private byte[] scoreText = new byte[0];

    public SortedSets(Keyspace keyspace) {
        this.keyspace = keyspace;
        memory = keyspace.slabs().memory();
        listpack = new Listpack(memory);
        view = new StringView(memory);
    }

    // -- open ---------------------------------------------------------------------------------------------------

    /** Opens a sorted set for reading; {@link Keyspace#MISSING} opens an empty one. */
    public void open(Database database, long ref) {
        this.database = database;
        this.ref = ref;
        large = ref != Keyspace.MISSING && database.isLarge(ref) ? (LargeSortedSet) database.large(ref) : null;
        reread();
    }

    /** The current reference of the open set. */
    public long ref() {
        return ref;
    }

    /** Opens the sorted set of a key for writing. */
    public void openForWrite(Database database, byte[] key, int offset, int length, long ref) {
        this.key = key;
        keyOffset = offset;
        keyLength = length;
        open(database, ref);
        if (large != null) {
            large = (LargeSortedSet) database.largeUnmarked(ref);
        }
    }

    /**
     * Prepares the open set for {@code members} additions. Creates it if it is missing, and uses the large encoding if
     * that many members, or a first member of that length, would not fit in a listpack.
     */
    public void expect(int members, int firstLength) {
        boolean fits = members <= keyspace.limits().zsetMaxListpackEntries();
        if (ref == Keyspace.MISSING) {
            if (fits && firstLength <= keyspace.limits().zsetMaxListpackValueBytes()) {
                ref = db().putPacked(key, keyOffset, keyLength, ValueType.ZSET, false, Listpack.EMPTY_BYTES, 0);
                listpack.init(db().valueOffset(ref));
            } else {
                large = new LargeSortedSet(keyspace.space());
                ref = db().putLarge(key, keyOffset, keyLength, ValueType.ZSET, large, 0);
            }
            reread();
        } else if (large == null && !fits) {
            enlarge();
        }
    }

    private void reread() {
        found = false;
        if (ref == Keyspace.MISSING) {
            size = 0;
        } else if (large != null) {
            size = (int) large.size();
        } else {
            at = db().valueOffset(ref);
            size = listpack.count(at) / STEP;
        }
    }

    private Database db() {
        if (database == null) {
            throw new IllegalStateException("No set is open");
        }
        return database;
    }

    public int size() {
        return size;
    }

    // -- find ---------------------------------------------------------------------------------------------------

    /** Looks up a member; if it exists, {@link #score} returns its score. */
    public boolean find(byte[] member, int offset, int length) {
        if (large != null) {
            element = large.find(member, offset, length);
            found = element != 0;
            score = found ? large.score(element) : 0;
        } else if (size > 0) {
            place = listpack.find(listpack.first(at), member, offset, length, STEP);
            found = place != Listpack.NONE;
            score = found ? packedScore(listpack.next(place)) : 0;
        } else {
            found = false;
        }
        return found;
    }

    /** The score of the current member, as set by {@link #find}, {@link #seek} or {@link #step}. */
    public double score() {
        return score;
    }

    /** The rank of the member found; the lowest score has rank 0. */
    public int rank() {
        if (large != null) {
            return large.rank(element);
        }
        int rank = 0;
        for (long p = listpack.first(at); p != place; p = listpack.next(listpack.next(p))) {
            rank++;
        }
        return rank;
    }

    private double packedScore(long p) {
        if (listpack.isInteger(p)) {
            return listpack.integer(p);
        }
        int length = listpack.length(p);
        if (text.length < length) {
            text = new byte[length];
        }
        listpack.text(p, text);
        return Score.parse(text, 0, length);
    }

    // -- iteration ----------------------------------------------------------------------------------------------

    /** Moves to the member with a rank from 0 to size - 1. */
    public void seek(int rank) {
        if (large != null) {
            cursor.seek(large.tree(), rank);
            seekToCursor();
        } else {
            boolean fromEnd = rank > size / 2;
            place = listpack.seek(at, fromEnd ? (long) STEP * (rank - size) : (long) STEP * rank);
            score = packedScore(listpack.next(place));
        }
    }

    /** Moves to the next member, or the previous one if {@code reverse}; false if there is none. */
    public boolean step(boolean reverse) {
        if (large != null) {
            boolean moved = reverse ? cursor.previous() : cursor.next();
            if (moved) {
                seekToCursor();
            }
            return moved;
        }
        long next;
        if (reverse) {
            long before = listpack.previous(at, place);
            next = before == Listpack.NONE ? Listpack.NONE : listpack.previous(at, before);
        } else {
            next = listpack.next(listpack.next(place));
        }
        if (next == Listpack.NONE) {
            return false;
        }
        place = next;
        score = packedScore(listpack.next(place));
        return true;
    }

    private void seekToCursor() {
        element = cursor.ref();
        score = cursor.score();
    }

    /** True if the member is stored as a number ({@link #number}); otherwise its name is at {@link #offset}. */
    public boolean isNumber() {
        return large == null && listpack.isInteger(place);
    }

    public long number() {
        return listpack.integer(place);
    }

    public MemorySegment memory() {
        return memory;
    }

    public long offset() {
        return large != null ? large.elements().nameOffset(element) : listpack.offset(place);
    }

    public int length() {
        return large != null ? large.elements().nameLength(element) : listpack.length(place);
    }

    /** The name of the current member; valid until the position changes. */
    public StringView member() {
        return large != null ? view.bytes(offset(), length()) : view.entry(place);
    }

    /** Adds the current member to {@code members} with the given score. */
    public void copyTo(ScoredMembers members, double score) {
        if (isNumber()) {
            members.add(number(), score);
        } else {
            members.add(memory, offset(), length(), score);
        }
    }

    /** Receives each member while the set is positioned on it; must not change the keyspace. */
    @FunctionalInterface
    public interface Visitor {
        void visit(StringView member);
    }

    /**
     * Visits members starting at {@code cursor} until at least {@code count} were visited. A packed set is visited in
     * one call. Returns the next cursor, or 0 at the end.
     */
    public long scan(long cursor, int count, Visitor visitor) {
        LargeSortedSet set = large;
        if (set != null) {
            return set.table().scan(cursor, count, ref -> {
                element = ref;
                score = set.score(ref);
                visitor.visit(member());
            });
        }
        boolean more = size > 0;
        if (more) {
            seek(0);
        }
        while (more) {
            visitor.visit(member());
            more = step(false);
        }
        return 0;
    }

    private void readName() {
        nameLength = isNumber() ? Decimal.length(number()) : length();
        if (name.length < nameLength) {
            name = keyspace.largerBuffer(name, nameLength);
        }
        if (isNumber()) {
            Decimal.write(number(), name);
        } else {
            MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, offset(), name, 0, nameLength);
        }
    }

    // -- ranges -------------------------------------------------------------------------------------------------

    /** The first rank that was selected. */
    public int from() {
        return from;
    }

    public int count() {
        return count;
    }

    /** Selects the members in a score range; returns their number. */
    public int selectScores(double min, boolean minExclusive, double max, boolean maxExclusive) {
        from = countBelow(min, minExclusive);
        count = Math.max(0, countBelow(max, !maxExclusive) - from);
        return count;
    }

    private int countBelow(double bound, boolean orEqual) {
        if (large != null) {
            return large.tree().countBelow(bound, orEqual);
        }
        int below = 0;
        for (long p = size == 0 ? Listpack.NONE : listpack.first(at); p != Listpack.NONE; below++) {
            long scoreAt = listpack.next(p);
            double there = packedScore(scoreAt);
            if (there > bound || (there == bound && !orEqual)) {
                break;
            }
            p = listpack.next(scoreAt);
        }
        return below;
    }

    public boolean hasDifferentScores() {
        if (size < 2) {
            return false;
        }
        seek(0);
        double lowest = score;
        seek(size - 1);
        return score != lowest;
    }

    /**
     * Selects the members in a lexicographic range; returns their number. Members with different scores are not ordered
     * by name. A packed set then selects the first matching run from the low end, or from the high end if
     * {@code reverse}, and a large set selects the result of a binary search.
     *
     * @param reproducible whether that search must be independent of the tree's nodes, which differ between replicas
     */
    public int selectNames(LexRange range, boolean reverse, boolean reproducible) {
        LargeSortedSet set = large;
        if (set != null) {
            boolean byRank = reproducible && hasDifferentScores();
            from = below(set, range.min(), range.array(), false, byRank);
            count = Math.max(0, below(set, range.max(), range.array(), true, byRank) - from);
        } else {
            selectPacked(range, reverse);
        }
        return count;
    }

    private static int below(LargeSortedSet set, LexRange.Bound bound, byte[] array, boolean isMax, boolean byRank) {
        boolean orEqual = bound.exclusive != isMax;
        return switch (bound.kind) {
            case LOWEST -> 0;
            case HIGHEST -> (int) set.size();
            case NAME ->
                byRank
                        ? set.tree().bisectRanks(array, bound.offset, bound.length, orEqual)
                        : set.tree().countBelow(array, bound.offset, bound.length, orEqual);
        };
    }

    private void selectPacked(LexRange range, boolean reverse) {
        from = 0;
        count = 0;
        if (size == 0
                || compare(listpack.seek(at, -STEP), range, range.min()) < 0
                || compare(listpack.first(at), range, range.max()) > 0) {
            return;
        }
        int rank = reverse ? size - 1 : 0;
        place = reverse ? listpack.seek(at, -STEP) : listpack.first(at);
        LexRange.Bound near = reverse ? range.max() : range.min();
        LexRange.Bound far = reverse ? range.min() : range.max();
        int direction = reverse ? -1 : 1;
        boolean more = true;
        while (more && compare(place, range, near) * direction < 0) {
            more = step(reverse);
            rank += direction;
        }
        int first = rank;
        while (more && compare(place, range, far) * direction <= 0) {
            count++;
            more = step(reverse);
        }
        from = reverse ? first - count + 1 : first;
    }

    /** Negative if the member is before the bound (out of range for a minimum), positive if it is after it. */
    private int compare(long p, LexRange range, LexRange.Bound bound) {
        if (bound.kind != LexRange.Bound.Kind.NAME) {
            return bound.kind == LexRange.Bound.Kind.LOWEST ? 1 : -1;
        }
        int order = listpack.compare(p, range.array(), bound.offset, bound.length);
        if (order == 0 && bound.exclusive) {
            return bound == range.min() ? -1 : 1;
        }
        return order;
    }

    // -- change -------------------------------------------------------------------------------------------------

    /** Sets the score of the member just passed to {@link #find}, adding the member if it was not found. */
    public void set(byte[] member, int offset, int length, double score) {
        if (large == null
                && !found
                && (size >= keyspace.limits().zsetMaxListpackEntries()
                        || length > keyspace.limits().zsetMaxListpackValueBytes())) {
            enlarge();
            element = present().find(member, offset, length);
        }
        if (large == null) {
            if (found) {
                removePacked(place, 1);
            }
            insertPacked(member, offset, length, score);
        } else {
            setLarge(large, member, offset, length, score);
        }
        found = false;
    }

    private void setLarge(LargeSortedSet set, byte[] member, int offset, int length, double score) {
        db().changed(ref);
        try {
            if (found) {
                set.setScore(element, score);
            } else {
                set.insert(member, offset, length, score);
                size++;
            }
        } finally {
            ref = db().storeRoots(ref, set);
        }
    }

    private void removeLarge(LargeSortedSet set, long located) {
        try {
            set.remove(located);
            size--;
        } finally {
            ref = db().storeRoots(ref, set);
        }
    }

    /** Removes the member that was found, and the key if the set becomes empty. */
    public void remove() {
        if (large == null) {
            removePacked(place, 1);
            shrinkPacked();
        } else {
            db().changed(ref);
            removeLarge(large, element);
        }
        found = false;
        dropIfEmpty();
    }

    /** Removes {@code count} members starting at {@code rank}, and the key if the set becomes empty. */
    public void remove(int rank, int count) {
        if (count == 0) {
            return;
        }
        if (count == size) {
            size = 0;
        } else if (large == null) {
            removePacked(listpack.seek(at, (long) STEP * rank), count);
            shrinkPacked();
        } else {
            db().changed(ref);
            for (int i = 0; i < count; i++) {
                seek(rank);
                readName();
                removeLarge(large, large.find(name, 0, nameLength));
            }
        }
        found = false;
        dropIfEmpty();
    }

    private void dropIfEmpty() {
        if (size == 0) {
            db().remove(key, keyOffset, keyLength);
            ref = Keyspace.MISSING;
            large = null;
        }
    }

    private void insertPacked(byte[] member, int offset, int length, double score) {
        long p = listpack.first(at);
        while (p != Listpack.NONE) {
            long scoreAt = listpack.next(p);
            double there = packedScore(scoreAt);
            if (there > score || (there == score && listpack.compare(p, member, offset, length) > 0)) {
                break;
            }
            p = listpack.next(scoreAt);
        }
        long relative = (p == Listpack.NONE ? listpack.end(at) : p) - at;
        resize(listpack.bytes(at) + Listpack.entryBytes(member, offset, length) + readScore(score));
        listpack.insert(at, at + relative, member, offset, length);
        insertScore(listpack.after(at + relative), score);
        size++;
    }

    /** Prepares a score for {@link #insertScore}; returns the size of its entry. */
    private int readScore(double score) {
        if (isWhole(score)) {
            return Listpack.numberBytes((long) score);
        }
        scoreText = RedisDouble.text(score).getBytes(StandardCharsets.US_ASCII);
        return Listpack.entryBytes(scoreText, 0, scoreText.length);
    }

    private void insertScore(long p, double score) {
        if (isWhole(score)) {
            listpack.insert(at, p, (long) score);
        } else {
            listpack.insert(at, p, scoreText, 0, scoreText.length);
        }
    }

    /** True if a score is stored as an integer entry. That includes -0, which loses its sign as it does in Redis. */
    private static boolean isWhole(double score) {
        return score == (long) score && Math.abs(score) <= WHOLE_MAX;
    }

    /** Removes members without shrinking the blob; {@link #shrinkPacked} or an insertion must follow. */
    private void removePacked(long p, int members) {
        long relative = p - at;
        resize(listpack.bytes(at));
        listpack.remove(at, at + relative, members * STEP);
        size -= members;
    }

    private void shrinkPacked() {
        if (size > 0) {
            resize(listpack.bytes(at));
        }
    }

    private void resize(int bytes) {
        ref = db().resizePacked(key, keyOffset, keyLength, bytes);
        at = db().valueOffset(ref);
    }

    private void enlarge() {
        LargeSortedSet set = new LargeSortedSet(keyspace.space());
        boolean more = size > 0;
        if (more) {
            seek(0);
        }
        while (more) {
            readName();
            set.find(name, 0, nameLength);
            set.insert(name, 0, nameLength, score);
            more = step(false);
        }
        ref = db().putLarge(key, keyOffset, keyLength, ValueType.ZSET, set, db().expireAtMillis(ref));
        large = set;
    }

    private LargeSortedSet present() {
        if (large == null) {
            throw new IllegalStateException("The set is packed");
        }
        return large;
    }

    /**
     * Stores distinct members under a key, replacing any existing value. With no members, the key is removed.
     *
     * @param order the member indices in sorted set order
     */
    public void store(Database database, byte[] key, int offset, int length, ScoredMembers members, int[] order) {
        int count = members.count();
        database.remove(key, offset, length);
        if (count == 0) {
            return;
        }
        int longest = 0;
        for (int i = 0; i < count; i++) {
            longest = Math.max(longest, members.length(i));
        }
        openForWrite(database, key, offset, length, Keyspace.MISSING);
        boolean fits = count <= keyspace.limits().zsetMaxListpackEntries()
                && longest <= keyspace.limits().zsetMaxListpackValueBytes();
        if (fits) {
            storePacked(members, order);
            return;
        }
        LargeSortedSet set = new LargeSortedSet(keyspace.space());
        for (int i = 0; i < count; i++) {
            int member = order[i];
            set.find(members.bytes(), members.offset(member), members.length(member));
            set.insert(members.bytes(), members.offset(member), members.length(member), members.score(member));
        }
        ref = database.putLarge(key, offset, length, ValueType.ZSET, set, 0);
    }

    /** As {@link #store}, for at least one member, regardless of the limits. */
    void storePacked(Database database, byte[] key, ScoredMembers members, int[] order) {
        openForWrite(database, key, 0, key.length, Keyspace.MISSING);
        storePacked(members, order);
    }

    private void storePacked(ScoredMembers members, int[] order) {
        int bytes = Listpack.EMPTY_BYTES;
        for (int i = 0; i < members.count(); i++) {
            bytes += Listpack.entryBytes(members.bytes(), members.offset(i), members.length(i));
            bytes += readScore(members.score(i));
        }
        ref = db().putPacked(key, keyOffset, keyLength, ValueType.ZSET, false, bytes, 0);
        at = db().valueOffset(ref);
        listpack.init(at);
        for (int i = 0; i < members.count(); i++) {
            int member = order[i];
            listpack.insert(at, listpack.end(at), members.bytes(), members.offset(member), members.length(member));
            readScore(members.score(member));
            insertScore(listpack.end(at), members.score(member));
        }
    }
}
