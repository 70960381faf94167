/** The PSYNC server, which sends Redis replicas a full copy and then the replication stream. */
@NullMarked
package dev.balsa.node.psync;

import org.jspecify.annotations.NullMarked;
