/** The file dump.rdb: the snapshots of all groups of a node as one, and when it is written. */
@NullMarked
package dev.balsa.node.dump;

import org.jspecify.annotations.NullMarked;
