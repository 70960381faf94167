/** The commands of arrays. */
@NullMarked
package dev.balsa.node.command.array;

import org.jspecify.annotations.NullMarked;
