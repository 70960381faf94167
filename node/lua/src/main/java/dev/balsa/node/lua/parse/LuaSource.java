package dev.balsa.node.lua.parse;

import dev.balsa.node.lua.Budget;
import dev.balsa.node.lua.Chunk;
import dev.balsa.node.lua.value.LuaString;

/** Compiles the source text of scripts. */
public final class LuaSource {
    private LuaSource() {}

    /**
     * Compiles a script.
     *
     * @param name the chunk name in Lua's convention: {@code @file}, {@code =name}, or the source itself
     * @throws dev.balsa.node.lua.LuaError with Lua's message if the source is invalid
     */
    public static Chunk compile(LuaString source, String name, Budget budget) {
        budget.step(source.length());
        budget.allocate(source.length() * 16L);
        Parser parser = new Parser(source.bytes(), ChunkName.shown(name));
        return new Chunk(new Generator(new Generator.Parsed(parser.parse(), parser.chunk())).generate());
    }
}
