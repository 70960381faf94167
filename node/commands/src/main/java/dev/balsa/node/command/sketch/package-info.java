/** The commands of Bloom and cuckoo filters, count-min sketches, Top-K and t-digests. */
@NullMarked
package dev.balsa.node.command.sketch;

import org.jspecify.annotations.NullMarked;
