/** Bloom and cuckoo filters, count-min sketch, Top-K and t-digest, with the bits and the RDB formats of Redis. */
@NullMarked
package dev.balsa.node.type.sketch;

import org.jspecify.annotations.NullMarked;
