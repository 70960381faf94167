/** Lua values other than tables and functions. */
@NullMarked
package dev.balsa.node.lua.value;

import org.jspecify.annotations.NullMarked;
