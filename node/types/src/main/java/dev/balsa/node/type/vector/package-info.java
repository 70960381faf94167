/** Vectors: their distances, the HNSW graph, and the vector sets of Redis. */
@NullMarked
package dev.balsa.node.type.vector;

import org.jspecify.annotations.NullMarked;
