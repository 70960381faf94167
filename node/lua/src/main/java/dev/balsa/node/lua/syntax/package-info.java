/** What a script says, as a tree. */
@NullMarked
package dev.balsa.node.lua.syntax;

import org.jspecify.annotations.NullMarked;
