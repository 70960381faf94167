/** The nodes of a cluster and the assignment of slots to groups. */
@NullMarked
package dev.balsa.proto.cluster;

import org.jspecify.annotations.NullMarked;
