package dev.balsa.node.lua;

import dev.balsa.node.lua.value.LuaString;

/**
 * The nodes shared by tables that have the same single field, such as the OK status of a command, of which a script may
 * collect millions. The arrays must not be modified.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record SharedNodes(Object[] keys, Object[] values, int[] index) {
    public static SharedNodes of(LuaString key, Object value) {
        int[] index = new int[2];
        index[LuaTable.hash(key) & 1] = 1;
        return new SharedNodes(new Object[] {key}, new Object[] {value}, index);
    }
}
