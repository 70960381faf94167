/** The status that nodes report, and the view of a cluster that follows from it. */
@NullMarked
package dev.balsa.node.status;

import org.jspecify.annotations.NullMarked;
