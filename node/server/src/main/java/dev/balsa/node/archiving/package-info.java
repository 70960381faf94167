/** A node's part in continuous backup: it buffers changes, serves them to the writer, and may be the writer. */
@NullMarked
package dev.balsa.node.archiving;

import org.jspecify.annotations.NullMarked;
