/** Time series: compressed samples, labels and compaction rules. */
@NullMarked
package dev.balsa.node.type.series;

import org.jspecify.annotations.NullMarked;
