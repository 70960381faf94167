/** The node process: its life cycle, and the assembly of all its components. */
@NullMarked
package dev.balsa.node;

import org.jspecify.annotations.NullMarked;
