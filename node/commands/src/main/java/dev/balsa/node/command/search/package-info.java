/** The commands of search indexes, as a group executes them. */
@NullMarked
package dev.balsa.node.command.search;

import org.jspecify.annotations.NullMarked;
