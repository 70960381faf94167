/** The records that hold cold values on disk, and the interface of their store. */
@NullMarked
package dev.balsa.node.engine.tier;

import org.jspecify.annotations.NullMarked;
