/** The contents of a replica's search indexes, which are derived from its keys, and the queries over them. */
@NullMarked
package dev.balsa.node.search;

import org.jspecify.annotations.NullMarked;
