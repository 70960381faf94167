/** The file dump.rdb, which merges the snapshots of all groups of a node, and its save points. */
@NullMarked
package dev.balsa.node.dump;

import org.jspecify.annotations.NullMarked;
