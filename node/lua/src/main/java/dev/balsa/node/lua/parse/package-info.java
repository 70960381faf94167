/** The compiler from source text to instructions. */
@NullMarked
package dev.balsa.node.lua.parse;

import org.jspecify.annotations.NullMarked;
