/** Connections, transactions, users, the server: most are served by the frontend or by the administration. */
@NullMarked
package dev.balsa.node.command.server;

import org.jspecify.annotations.NullMarked;
