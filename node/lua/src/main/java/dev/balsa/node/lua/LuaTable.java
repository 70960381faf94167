package dev.balsa.node.lua;

import dev.balsa.node.lua.value.LuaString;
import dev.balsa.node.lua.value.Nil;
import dev.balsa.node.lua.value.SecretHash;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/*
 * An array part for the keys 1..n, and nodes in insertion order for all other keys:
 *
 *     array   [v1][v2][v3][ ]                 nodes   keys   [k][k][-][k][ ][ ][ ][ ]
 *                                                     values [v][v][ ][v][ ][ ][ ][ ]
 *                                                             0  1  2  3 = used
 *     index: open addressing over the nodes, twice as large; small tables start with space for four nodes
 *
 * Both parts grow as in C Lua: when there is no free node for a new key, the keys are counted and the array becomes the
 * largest power of two that is more than half full. As in C, assigning nil to a new key adds a key. The result of # for
 * a table with holes, which Lua leaves unspecified and which reveals the array size, therefore matches C.
 *
 * As long as all keys have values, the nodes are full exactly when there are as many keys as nodes. In C, however, a
 * key that lost its value gives up its node to a new key that hashes to that node, so from then on a NodeVector
 * decides. It is created when the first key loses its value, by replaying the insertions in node order.
 *
 * The order of the nodes depends only on the order of the insertions, until a traversal begins and rearranges them into
 * C's order. A null value means nil. Such a node is removed at the next growth, and a node without a key when space
 * runs out.
 */

/** A Lua table. */
@SuppressWarnings("ReferenceEquality") // identical objects are equal keys
public final class LuaTable {
    private static final Object[] EMPTY = {};
    private static final int[] NO_INDEX = {};
    private static final int BYTES = 72;
    /** Includes the boxed objects of a numeric key and value. */
    private static final int NODE_BYTES = 48;

    private static final int SLOT_BYTES = 20;
    /** The additional cost of a node if there is a NodeVector. */
    private static final int VECTOR_BYTES = 32;

    private static final int ROOM_MIN = 4;

    private @Nullable Object[] array = EMPTY;
    private @Nullable Object[] keys = EMPTY;
    private @Nullable Object[] values = EMPTY;
    private int[] index = NO_INDEX;
    private int used;
    /** The nodes charged to the budget; the arrays have space for at least {@link #ROOM_MIN}. */
    private int capacity;
    /** Null while the insertions into {@link #begun} empty nodes can be replayed. */
    private @Nullable NodeVector vector;

    private int begun;
    private @Nullable LuaTable metatable;
    /** Bit {@code e} is set if this table, used as a metatable, is known to lack event {@code e}. */
    private int absent;

    private boolean readOnly;
    /** True if the nodes are shared with other tables. */
    private boolean shared;

    private long id;
    /** The number of nodes when they were last put into C's order; the order holds while the number is unchanged. */
    private int arranged;
    /** The node that {@link #next(int)} found last, where the next step is likely to begin. */
    private int walked;

    public LuaTable(Budget budget) {
        budget.allocate(BYTES);
    }

    /** Creates a table with space for {@code arraySize} elements and {@code nodes} other keys. */
    public LuaTable(Budget budget, int arraySize, int nodes) {
        budget.allocate(BYTES);
        if (arraySize > 0 || nodes > 0) {
            resize(budget, arraySize, nodes);
        }
    }

    /** Creates a table with one field, which shares its nodes until it is changed. */
    public LuaTable(Budget budget, SharedNodes nodes) {
        budget.allocate(BYTES);
        keys = nodes.keys();
        values = nodes.values();
        index = nodes.index();
        used = 1;
        capacity = 1;
        begun = 1;
        shared = true;
    }

    /** Creates a table for elements 1 to {@code size}, sized as if it had grown while they were set in order. */
    public static LuaTable list(Budget budget, int size) {
        return new LuaTable(budget, size == 0 ? 0 : 1 << Growth.ceilLog2(size), 0);
    }

    public @Nullable LuaTable metatable() {
        return metatable;
    }

    public void metatable(@Nullable LuaTable table) {
        metatable = table;
    }

    /** True if scripts may not change the table. */
    public boolean isReadOnly() {
        return readOnly;
    }

    /** True if a write needs no checks: the table has no metatable and is not read-only. */
    boolean isPlain() {
        return metatable == null && !readOnly;
    }

    /** Makes the table read-only for scripts. */
    public void protect() {
        readOnly = true;
    }

    void id(long fixed) {
        id = fixed;
    }

    long id(LuaState x) {
        if (id == 0) {
            id = x.nextId();
        }
        return id;
    }

    /** This metatable's handler for an event, or null. */
    @Nullable
    Object event(Event event) {
        if ((absent & event.bit()) != 0) {
            return null;
        }
        int node = find(event.key());
        Object value = node < 0 ? null : values[node];
        if (value == null) {
            absent |= event.bit();
        }
        return value;
    }

    /** The value of a key, without metamethods. */
    public Object get(Object key) {
        if (key instanceof LuaString s) {
            return get(s);
        }
        if (key instanceof Double d) {
            double number = d;
            int i = (int) number;
            if (i == number) {
                return get(i);
            }
        } else if (key == Nil.NIL) {
            return Nil.NIL;
        }
        int node = find(key);
        return node < 0 ? Nil.NIL : orNil(values[node]);
    }

    public Object get(LuaString key) {
        int node = find(key);
        return node < 0 ? Nil.NIL : orNil(values[node]);
    }

    public Object get(int key) {
        if (key - 1 >= 0 && key - 1 < array.length) {
            return orNil(array[key - 1]);
        }
        if (used == 0) {
            return Nil.NIL;
        }
        int node = find((Object) (double) key);
        return node < 0 ? Nil.NIL : orNil(values[node]);
    }

    private static Object orNil(@Nullable Object value) {
        return value == null ? Nil.NIL : value;
    }

    /** Sets the value of a key that is neither nil nor NaN, without metamethods. */
    public void set(Budget budget, Object key, Object value) {
        if (key instanceof LuaString s) {
            set(budget, s, value);
            return;
        }
        if (key instanceof Double d) {
            double number = d;
            int i = (int) number;
            if (i == number) {
                set(budget, i, value);
                return;
            }
        }
        put(budget, find(key), key, value);
    }

    public void set(Budget budget, LuaString key, Object value) {
        absent = 0;
        put(budget, find(key), key, value);
    }

    public void set(Budget budget, int key, Object value) {
        if (key - 1 >= 0 && key - 1 < array.length) {
            array[key - 1] = stored(value);
            return;
        }
        Double boxed = (double) key;
        put(budget, find(boxed), boxed, value);
    }

    /** Sets a field by name, for building tables in Java. */
    public void set(Budget budget, String key, Object value) {
        set(budget, LuaString.of(key), value);
    }

    private void put(Budget budget, int node, Object key, Object value) {
        if (node < 0) {
            insert(budget, key, stored(value));
            return;
        }
        if (shared) {
            budget.allocate(NODE_BYTES);
            keys = keys.clone();
            values = values.clone();
            shared = false;
        }
        if (value != Nil.NIL) {
            values[node] = value;
        } else if (values[node] != null) {
            if (vector == null) {
                trace(budget);
            }
            values[node] = null;
        }
    }

    private static @Nullable Object stored(Object value) {
        return value == Nil.NIL ? null : value;
    }

    static int hash(Object key) {
        if (key instanceof Double d) {
            return SecretHash.of(d);
        }
        int h = key.hashCode();
        return h ^ h >>> 16;
    }

    private int find(LuaString key) {
        if (used == 0) {
            return -1;
        }
        int mask = index.length - 1;
        int h = key.hashCode();
        int i = (h ^ h >>> 16) & mask;
        for (int slot = index[i]; slot != 0; slot = index[i]) {
            Object other = keys[slot - 1];
            if (other == key || other instanceof LuaString s && s.same(key)) {
                return slot - 1;
            }
            i = i + 1 & mask;
        }
        return -1;
    }

    private int find(Object key) {
        if (used == 0) {
            return -1;
        }
        if (key instanceof Double d && d == 0) {
            key = 0.0;
        }
        int mask = index.length - 1;
        int i = hash(key) & mask;
        for (int slot = index[i]; slot != 0; slot = index[i]) {
            Object other = keys[slot - 1];
            if (other != null && other.equals(key)) {
                return slot - 1;
            }
            i = i + 1 & mask;
        }
        return -1;
    }

    private void insert(Budget budget, Object key, @Nullable Object value) {
        if (isInserted(budget, key, value)) {
            return;
        }
        rehash(budget, key);
        int place = Growth.place(key);
        if (place > 0 && place <= array.length) {
            array[place - 1] = value;
        } else if (!isInserted(budget, key, value)) {
            throw new IllegalStateException("a table has grown for a key and has no node for it");
        }
    }

    /** Returns false if there is no free node for the key. */
    private boolean isInserted(Budget budget, Object key, @Nullable Object value) {
        NodeVector nodes = vector;
        if (nodes == null) {
            if (used == capacity) {
                return false;
            }
            if (value != null) {
                append(key, value);
                return true;
            }
            nodes = trace(budget);
        }
        int freed = nodes.take(key, keys, values);
        if (freed == NodeVector.FULL) {
            return false;
        }
        if (freed >= 0) {
            keys[freed] = null;
        }
        if (used == keys.length) {
            compact(budget, nodes);
        }
        nodes.put(used);
        append(key, value);
        return true;
    }

    /** Creates the vector by replaying the insertions. */
    private NodeVector trace(Budget budget) {
        budget.step(used >> 3);
        budget.allocate((long) VECTOR_BYTES * capacity);
        NodeVector made = NodeVector.of(begun, capacity, keys, used);
        vector = made;
        return made;
    }

    /** Drops the nodes whose keys were displaced by others, leaving space for as many keys again. */
    private void compact(Budget budget, NodeVector nodes) {
        budget.step(used >> 3);
        @Nullable Object[] oldKeys = keys;
        @Nullable Object[] oldValues = values;
        int[] moved = new int[used];
        empty(2 * Math.max(ROOM_MIN, capacity));
        for (int i = 0; i < moved.length; i++) {
            Object key = oldKeys[i];
            if (key != null) {
                append(key, oldValues[i]);
                moved[i] = used;
            }
        }
        nodes.renumber(moved, keys.length);
    }

    /** Rearranges the nodes into the order in which C Lua stores and traverses them. */
    public void arrange(Budget budget) {
        if (used < 2 || arranged == used) {
            return;
        }
        NodeVector nodes = vector == null ? trace(budget) : vector;
        budget.step(used >> 2);
        @Nullable Object[] oldKeys = keys;
        @Nullable Object[] oldValues = values;
        int[] moved = new int[used];
        empty(keys.length);
        for (int node = 0; node < nodes.size(); node++) {
            int entry = nodes.entry(node);
            Object key = entry < 0 ? null : oldKeys[entry];
            if (key != null) {
                append(key, oldValues[entry]);
                moved[entry] = used;
            }
        }
        nodes.renumber(moved, keys.length);
        arranged = used;
    }

    private void empty(int room) {
        keys = room == 0 ? EMPTY : new Object[room];
        values = room == 0 ? EMPTY : new Object[room];
        index = room == 0 ? NO_INDEX : new int[2 * room];
        used = 0;
        arranged = 0;
        shared = false;
    }

    private void append(Object key, @Nullable Object value) {
        Object stored = key instanceof Double d && d == 0 ? (Object) 0.0 : key;
        int mask = index.length - 1;
        int i = hash(stored) & mask;
        while (index[i] != 0) {
            i = i + 1 & mask;
        }
        keys[used] = stored;
        values[used] = value;
        used++;
        index[i] = used;
    }

    private void rehash(Budget budget, Object extra) {
        if (array.length == 0 && !(extra instanceof Double) && !TableContents.hasNumbers(keys, used)) {
            int total = 1 + TableContents.count(values, used);
            budget.step(total >> 3);
            resize(budget, 0, total);
            return;
        }
        Growth sizes = Growth.of(array, keys, values, used, extra);
        budget.step(sizes.total() >> 3);
        resize(budget, sizes.array(), sizes.nodes());
    }

    private void resize(Budget budget, int arraySize, int nodes) {
        int nodeSize = nodes == 0 ? 0 : 1 << Growth.ceilLog2(nodes);
        if (vector == null && arraySize != array.length && staysInNodes(arraySize)) {
            trace(budget);
        }
        budget.allocate((long) SLOT_BYTES * (arraySize - array.length)
                + (long) (vector == null ? NODE_BYTES : NODE_BYTES + VECTOR_BYTES) * ((long) nodeSize - capacity));
        capacity = nodeSize;
        if (vector == null && arraySize == array.length && used > 0 && nodeSize <= keys.length) {
            return;
        }
        @Nullable Object[] oldArray = array;
        @Nullable Object[] oldKeys = keys;
        @Nullable Object[] oldValues = values;
        int[] moved = new int[used];
        array = arraySize == oldArray.length ? oldArray : Arrays.copyOf(oldArray, arraySize);
        empty(nodeSize == 0 ? 0 : Math.max(ROOM_MIN, nodeSize));
        for (int i = arraySize; i < oldArray.length; i++) {
            Object value = oldArray[i];
            if (value != null) {
                append((double) (i + 1), value);
            }
        }
        int vanished = used;
        for (int i = 0; i < moved.length; i++) {
            Object key = oldKeys[i];
            Object value = oldValues[i];
            if (key == null || value == null) {
                continue;
            }
            int place = Growth.place(key);
            if (place > 0 && place <= arraySize) {
                array[place - 1] = value;
            } else {
                append(key, value);
                moved[i] = used;
            }
        }
        renew(budget, moved, vanished);
    }

    /** True if some key with a value would not move into an array of that size. */
    private boolean staysInNodes(int arraySize) {
        for (int i = 0; i < used; i++) {
            int place = Growth.place(keys[i]);
            if (place == 0 || place > arraySize) {
                return true;
            }
        }
        return false;
    }

    /** Assigns the keys to the nodes of a new vector; the first {@code vanished} keys came from the array part. */
    private void renew(Budget budget, int[] moved, int vanished) {
        NodeVector old = vector;
        if (used == vanished) {
            begun = capacity;
            vector = null;
            if (old != null) {
                budget.allocate((long) -VECTOR_BYTES * capacity);
            }
        } else if (old != null) {
            NodeVector made = new NodeVector(capacity, keys.length);
            for (int i = 0; i < vanished; i++) {
                made.add(keys, i);
            }
            made.addAll(old, moved, keys);
            vector = made;
        }
    }

    /** Reserves space for the elements that a constructor will set. */
    void growArray(Budget budget, int size) {
        if (size > array.length) {
            resize(budget, size, capacity);
        }
    }

    /** Returns a border, the result of Lua's # operator. */
    public int length() {
        int j = array.length;
        if (j > 0 && array[j - 1] == null) {
            int i = 0;
            while (j - i > 1) {
                int m = i + j >>> 1;
                if (array[m - 1] == null) {
                    j = m;
                } else {
                    i = m;
                }
            }
            return i;
        }
        return capacity == 0 ? j : beyond(j);
    }

    private int beyond(int from) {
        int i = from;
        long j = from + 1L;
        while (get((int) j) != Nil.NIL) {
            i = (int) j;
            j *= 2;
            if (j > Integer.MAX_VALUE - 2) {
                int n = 1;
                while (get(n) != Nil.NIL) {
                    n++;
                }
                return n - 1;
            }
        }
        while (j - i > 1) {
            int m = (int) (i + j >>> 1);
            if (get(m) == Nil.NIL) {
                j = m;
            } else {
                i = m;
            }
        }
        return i;
    }

    /** The position from which {@link #next(int)} continues after {@code key}; 0 for nil, -1 for an absent key. */
    public int position(Object key) {
        if (key == Nil.NIL) {
            return 0;
        }
        if (key instanceof Double d) {
            int i = (int) (double) d;
            if (i == d && i > 0 && i <= array.length) {
                return i;
            }
        }
        if (walked < used && keys[walked] == key) {
            return array.length + walked + 1;
        }
        int node = find(key);
        return node < 0 ? -1 : array.length + node + 1;
    }

    /** As {@link #next(int)}, and charges the budget for the skipped positions. */
    public int next(Budget budget, int position) {
        int next = next(position);
        int passed = (next == 0 ? array.length + used : next) - position;
        if (passed > 8) {
            budget.step(passed >> 3);
        }
        return next;
    }

    /** The number of keys that have a value. */
    public int count() {
        return TableContents.count(array, array.length) + TableContents.count(values, used);
    }

    /** The largest key if all keys are positive integers, otherwise -1; 0 if the table is empty. */
    public double largestIndex() {
        return TableContents.largestIndex(array, keys, values, used);
    }

    /** The first position after {@code position} that has a value, or 0. */
    public int next(int position) {
        int i = position;
        for (; i < array.length; i++) {
            if (array[i] != null) {
                return i + 1;
            }
        }
        for (i -= array.length; i < used; i++) {
            if (values[i] != null) {
                walked = i;
                return array.length + i + 1;
            }
        }
        return 0;
    }

    /** The key at a position that {@link #next(int)} returned. */
    public Object keyAt(int position) {
        return position <= array.length ? (Object) (double) position : orNil(keys[position - array.length - 1]);
    }

    /** The value at a position that {@link #next(int)} returned. */
    public Object valueAt(int position) {
        return orNil(position <= array.length ? array[position - 1] : values[position - array.length - 1]);
    }
}
