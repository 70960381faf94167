/** The data structures of collection values. This package depends on memory but not on keys. */
@NullMarked
package dev.balsa.node.engine.value;

import org.jspecify.annotations.NullMarked;
