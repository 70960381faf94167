/** The syntax tree of a script. */
@NullMarked
package dev.balsa.node.lua.syntax;

import org.jspecify.annotations.NullMarked;
