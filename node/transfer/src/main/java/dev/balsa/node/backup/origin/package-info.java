/** The sources of backups: the replicas of a cluster, or the replication stream of one node. */
@NullMarked
package dev.balsa.node.backup.origin;

import org.jspecify.annotations.NullMarked;
