/** Lua's values that are no tables and no functions. */
@NullMarked
package dev.balsa.node.lua.value;

import org.jspecify.annotations.NullMarked;
