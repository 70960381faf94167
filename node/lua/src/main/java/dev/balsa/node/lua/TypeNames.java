package dev.balsa.node.lua;

import dev.balsa.node.lua.value.LuaString;
import dev.balsa.node.lua.value.Nil;

/** The type names that type() returns. */
public final class TypeNames {
    private TypeNames() {}

    public static String of(Object value) {
        return switch (value) {
            case Nil _ -> "nil";
            case Boolean _ -> "boolean";
            case Double _ -> "number";
            case LuaString _ -> "string";
            case LuaTable _ -> "table";
            case LuaFunction _ -> "function";
            case Coroutine _ -> "thread";
            default -> "userdata";
        };
    }
}
