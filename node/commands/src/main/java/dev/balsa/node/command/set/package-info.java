/** Set commands. */
@NullMarked
package dev.balsa.node.command.set;

import org.jspecify.annotations.NullMarked;
