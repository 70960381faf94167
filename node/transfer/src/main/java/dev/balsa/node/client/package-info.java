/** The blocking RESP client and the status queries that backups, migration and the command line share. */
@NullMarked
package dev.balsa.node.client;

import org.jspecify.annotations.NullMarked;
