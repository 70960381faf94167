/** Sparse arrays of strings, with the RDB format of Redis. All indexes are unsigned. */
@NullMarked
package dev.balsa.node.type.array;

import org.jspecify.annotations.NullMarked;
