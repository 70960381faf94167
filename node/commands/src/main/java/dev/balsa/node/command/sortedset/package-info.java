/** Sorted set commands, and the geospatial commands that are built on sorted sets. */
@NullMarked
package dev.balsa.node.command.sortedset;

import org.jspecify.annotations.NullMarked;
