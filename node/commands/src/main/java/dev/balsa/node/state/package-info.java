/** The replicated state of a group: its keyspace, and the sections that a snapshot stores in addition to the keys. */
@NullMarked
package dev.balsa.node.state;

import org.jspecify.annotations.NullMarked;
