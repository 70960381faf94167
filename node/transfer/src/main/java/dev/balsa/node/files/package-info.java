/** The files in a node's data directory, other than those of its groups. */
@NullMarked
package dev.balsa.node.files;

import org.jspecify.annotations.NullMarked;
