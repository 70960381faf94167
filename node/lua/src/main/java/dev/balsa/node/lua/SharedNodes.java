package dev.balsa.node.lua;

import dev.balsa.node.lua.value.LuaString;

/**
 * The nodes of tables that all have the same one field, such as the status OK of a command, of which a script may
 * gather a million. Nobody changes the arrays.
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record SharedNodes(Object[] keys, Object[] values, int[] index) {
    public static SharedNodes of(LuaString key, Object value) {
        int[] index = new int[2];
        index[LuaTable.hash(key) & 1] = 1;
        return new SharedNodes(new Object[] {key}, new Object[] {value}, index);
    }
}
