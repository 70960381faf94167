package dev.balsa.node.engine.value;

import java.lang.foreign.MemorySegment;

/**
 * Iterates in either direction over the entries of a stream between two IDs, skipping deleted ones. It returns the
 * fields of the current entry one by one, as offsets in the stream's {@link Listpack}. Valid until the stream is
 * changed.
 */
public final class StreamCursor {
    private final StreamNodes nodes;
    private final Listpack lp;
    private final StreamId start;
    private final StreamId end;
    private final boolean backwards;

    private long node;
    private boolean inNode;
    private boolean cold;
    private long nodeMs;
    private long nodeSeq;
    private long at;
    private long nextNode = IdMap.NONE;
    private long firstField; // of the master entry
    private int masterFields;

    private long flagsPlace;
    private int flags;
    private long ms;
    private long seq;
    private int fieldCount;
    private long element; // the first element not yet read
    private long unread; // elements up to the entry's last one, which counts its pieces
    private long pieces; // backwards: the last element of the next entry to read
    private long field;
    private long value;

    StreamCursor(StreamNodes nodes, StreamId start, StreamId end, boolean backwards) {
        this(nodes, nodes.listpack(), start, end, backwards);
    }

    private StreamCursor(StreamNodes nodes, Listpack lp, StreamId start, StreamId end, boolean backwards) {
        this.nodes = nodes;
        this.start = start;
        this.end = end;
        this.backwards = backwards;
        this.lp = lp;
        IdMap map = nodes.map();
        StreamId from = backwards ? end : start;
        long floor = start.compareTo(end) > 0 ? IdMap.NONE : map.floor(from.ms(), from.seq());
        boolean fromFirst = floor == IdMap.NONE && !backwards && start.compareTo(end) <= 0;
        node = fromFirst ? map.first() : floor;
    }

    /** Returns a cursor over a copy of one node. */
    static StreamCursor ofNode(StreamNodes nodes, long ms, long seq, MemorySegment memory, long at) {
        StreamCursor cursor = new StreamCursor(nodes, new Listpack(memory), StreamId.ZERO, StreamId.MAX, false);
        cursor.enter(ms, seq, at);
        return cursor;
    }

    /** The memory that {@link #field} and {@link #value} refer to. */
    public MemorySegment memory() {
        return lp.memory();
    }

    /** Moves to the next entry; false at the end. */
    public boolean next() {
        while (node != IdMap.NONE) {
            if (!inNode) {
                enter();
            } else if (cold) {
                followCopy();
            }
            while (backwards ? stepBack() : step()) {
                boolean low = IdMap.compare(ms, seq, start.ms(), start.seq()) < 0;
                boolean high = IdMap.compare(ms, seq, end.ms(), end.seq()) > 0;
                if (backwards ? low : high) {
                    node = IdMap.NONE;
                    return false;
                }
                if (!low && !high && (flags & StreamNodes.DELETED) == 0) {
                    return true;
                }
            }
            node = nextNode;
            inNode = false;
            if (node != IdMap.NONE) {
                nodes.readAhead(node, backwards);
            }
        }
        return false;
    }

    /** Counts up to {@code most} entries of the whole range. Only the nodes at its ends are read entry by entry. */
    public long count(long most) {
        StreamCursor other = new StreamCursor(nodes, start, end, backwards);
        long count = 0;
        while (count < most && other.next()) {
            count++;
            for (; count < most && isWithinRange(other.nextNode); other.nextNode = following(other.nextNode)) {
                count += nodes.entries(other.nextNode);
            }
        }
        return Math.min(count, most);
    }

    /** True if a node that the cursor has not reached yet is known to have no entry beyond the range. */
    private boolean isWithinRange(long place) {
        IdMap map = nodes.map();
        long bound = backwards || place == IdMap.NONE ? place : map.next(place);
        return bound != IdMap.NONE
                && (backwards
                        ? IdMap.compare(map.ms(bound), map.seq(bound), start.ms(), start.seq()) >= 0
                        : IdMap.compare(map.ms(bound), map.seq(bound), end.ms(), end.seq()) <= 0);
    }

    private long following(long place) {
        return backwards ? nodes.map().previous(place) : nodes.map().next(place);
    }

    public long ms() {
        return ms;
    }

    public long seq() {
        return seq;
    }

    public StreamId id() {
        return new StreamId(ms, seq);
    }

    /** Number of fields of the entry; {@link #nextField} may be called that many times. */
    public int fieldCount() {
        return fieldCount;
    }

    /** Moves to the next field of the entry: {@link #field} and {@link #value}. */
    public void nextField() {
        if (cold) {
            followCopy();
        }
        if ((flags & StreamNodes.SAME_FIELDS) != 0) {
            value = element;
            field = lp.next(field);
        } else {
            field = element;
            value = lp.next(element);
            unread--;
        }
        unread--;
        element = lp.next(value);
    }

    /** The offset of the field's name. */
    public long field() {
        return field;
    }

    /** The offset of the field's value. */
    public long value() {
        return value;
    }

    /** The node that the entry is in. */
    long node() {
        return node;
    }

    /** Bytes from the node's beginning to the entry's flags. */
    long flagsAt() {
        return flagsPlace - at;
    }

    private void enter() {
        cold = nodes.isCold(node);
        nextNode = following(node);
        enter(nodes.map().ms(node), nodes.map().seq(node), nodes.at(node));
    }

    /** The copy of a cold node may have moved since the cursor was last used. */
    private void followCopy() {
        long shift = nodes.at(node) - at;
        at += shift;
        firstField += shift;
        flagsPlace += shift;
        element += shift;
        pieces += shift;
        field += shift;
        value += shift;
    }

    private void enter(long firstMs, long firstSeq, long offset) {
        inNode = true;
        nodeMs = firstMs;
        nodeSeq = firstSeq;
        at = offset;
        long fields = lp.seek(at, 2);
        masterFields = (int) lp.integer(fields);
        firstField = fields;
        if (backwards) {
            pieces = lp.last(at);
            return;
        }
        element = fields;
        unread = masterFields + 1L; // the field count and the fields precede the terminator
    }

    /** Moves to the next entry in the node. */
    private boolean step() {
        for (; unread > 0; unread--) {
            element = lp.next(element);
        }
        flagsPlace = lp.next(element);
        if (flagsPlace == Listpack.NONE) {
            return false;
        }
        read();
        return true;
    }

    /** Moves to the previous entry in the node. */
    private boolean stepBack() {
        long count = lp.integer(pieces);
        if (count == 0) {
            return false;
        }
        long p = pieces;
        for (long i = 0; i < count; i++) {
            p = lp.previous(at, p);
        }
        flagsPlace = p;
        pieces = lp.previous(at, p);
        read();
        return true;
    }

    private void read() {
        long p = flagsPlace;
        flags = (int) lp.integer(p);
        p = lp.next(p);
        ms = nodeMs + lp.integer(p);
        p = lp.next(p);
        seq = nodeSeq + lp.integer(p);
        p = lp.next(p);
        if ((flags & StreamNodes.SAME_FIELDS) != 0) {
            fieldCount = masterFields;
            unread = masterFields;
            field = firstField;
        } else {
            fieldCount = (int) lp.integer(p);
            unread = 2L * fieldCount;
            p = lp.next(p);
        }
        element = p;
    }
}
