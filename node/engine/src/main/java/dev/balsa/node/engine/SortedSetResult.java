package dev.balsa.node.engine;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.balsa.node.engine.value.CountedTree;
import dev.balsa.node.engine.value.Elements;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.engine.value.LargeSortedSet;
import java.lang.foreign.MemorySegment;
import java.util.function.DoubleBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set that a command computes outside the keyspace, so its destination may be one of the inputs. Members pass
 * through a bounded buffer, which is all that a small result needs. A larger one is built in the engine's memory, and
 * takes no more heap than a stored set. All members must be added before the result is read. Owned by one call.
 */
public final class SortedSetResult implements AutoCloseable {
    private static final int BUFFER_MEMBERS = 4_096;
    private static final int BUFFER_BYTES = 256 << 10;

    private final Database database;
    private final @Nullable DoubleBinaryOperator aggregate;
    private ScoredMembers buffer = new ScoredMembers();
    private @Nullable LargeSortedSet large;
    private long charged;
    private int longest;
    private boolean complete;
    private boolean ownedByKey;

    @FunctionalInterface
    public interface Visitor {
        void visit(byte[] name, int offset, int length, double score);
    }

    /** @param aggregate combines the scores of a member in the order of their addition; null if members are distinct */
    public SortedSetResult(Database database, @Nullable DoubleBinaryOperator aggregate) {
        this.database = database;
        this.aggregate = aggregate;
    }

    public void add(byte[] name, int length, double score) {
        buffer.add(name, 0, length, score);
        spillIfFull();
    }

    /** Adds the current member of an open set. */
    public void add(SortedSets source) {
        source.copyTo(buffer, source.score());
        spillIfFull();
    }

    private void spillIfFull() {
        if (buffer.count() == BUFFER_MEMBERS || buffer.offset(buffer.count()) >= BUFFER_BYTES) {
            spill();
        }
    }

    private void spill() {
        if (large == null) {
            large = new LargeSortedSet(database.keyspace.space());
        }
        for (int i = 0; i < buffer.count(); i++) {
            long element = large.find(buffer.bytes(), buffer.offset(i), buffer.length(i));
            if (element == 0) {
                charge(MemoryAccount.ELEMENT_BYTES + (long) buffer.length(i));
                large.insert(buffer.bytes(), buffer.offset(i), buffer.length(i), buffer.score(i));
                longest = Math.max(longest, buffer.length(i));
            } else if (aggregate != null) {
                large.setScore(element, aggregate.applyAsDouble(large.score(element), buffer.score(i)));
            }
        }
        buffer.clear();
    }

    private void charge(long bytes) {
        database.keyspace.account().charge(bytes);
        charged += bytes;
    }

    /** Leaves the distinct members either in the buffer or in the large set. */
    private void complete() {
        if (large != null) {
            spill();
        } else if (aggregate != null && !complete) {
            buffer = buffer.distinct(aggregate);
        }
        complete = true;
    }

    public long size() {
        complete();
        return large != null ? large.size() : buffer.count();
    }

    /** Visits the members by score, then by name. */
    public void forEach(Visitor visitor) {
        complete();
        if (large == null) {
            int[] order = buffer.byScore();
            for (int i = 0; i < buffer.count(); i++) {
                visitor.visit(buffer.bytes(), buffer.offset(order[i]), buffer.length(order[i]), buffer.score(order[i]));
            }
            return;
        }
        Elements elements = large.elements();
        CountedTree.Cursor at = new CountedTree.Cursor();
        at.seek(large.tree(), 0);
        byte[] name = new byte[longest];
        do {
            int length = elements.nameLength(at.ref());
            MemorySegment.copy(elements.memory(), JAVA_BYTE, elements.nameOffset(at.ref()), name, 0, length);
            visitor.visit(name, 0, length, at.score());
        } while (at.next());
    }

    /** Stores the set under a key, replacing any existing value. With no members, the key is removed. */
    public void store(SortedSets sets, byte[] key, int offset, int length) {
        complete();
        EncodingLimits limits = database.keyspace.limits();
        if (large == null) {
            database.keyspace
                    .account()
                    .charge((long) MemoryAccount.ELEMENT_BYTES * buffer.count() + buffer.offset(buffer.count()));
            sets.store(database, key, offset, length, buffer, buffer.byScore());
        } else if (large.size() <= limits.zsetMaxListpackEntries() && longest <= limits.zsetMaxListpackValueBytes()) {
            ScoredMembers few = new ScoredMembers();
            forEach(few::add);
            sets.store(database, key, offset, length, few, few.byScore());
        } else {
            database.remove(key, offset, length);
            ownedByKey = true;
            database.putLarge(key, offset, length, ValueType.ZSET, large, 0);
        }
    }

    @Override
    public void close() {
        if (large != null && !ownedByKey) {
            large.discard();
            database.keyspace.account().refund(charged);
        }
    }
}
