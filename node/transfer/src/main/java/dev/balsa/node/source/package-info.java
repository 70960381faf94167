/** The replication link over which backups and migrations read a server. */
@NullMarked
package dev.balsa.node.source;

import org.jspecify.annotations.NullMarked;
