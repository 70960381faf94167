/** Scripts and functions, and the {@code redis} library that they call. */
@NullMarked
package dev.balsa.node.command.script;

import org.jspecify.annotations.NullMarked;
