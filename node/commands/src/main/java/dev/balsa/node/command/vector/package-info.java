/** The commands of vector sets. */
@NullMarked
package dev.balsa.node.command.vector;

import org.jspecify.annotations.NullMarked;
