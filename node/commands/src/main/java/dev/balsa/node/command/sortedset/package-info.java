/** Sorted sets, and places on the earth, which are kept in them. */
@NullMarked
package dev.balsa.node.command.sortedset;

import org.jspecify.annotations.NullMarked;
