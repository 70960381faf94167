/**
 * The libraries available to scripts: those of Lua 5.1 without access to the outside world, and those that Redis adds.
 */
@NullMarked
package dev.balsa.node.lua.library;

import org.jspecify.annotations.NullMarked;
