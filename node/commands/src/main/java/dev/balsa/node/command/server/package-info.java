/** Connection, transaction, ACL and server commands. The frontend or the admin backend serves most of them. */
@NullMarked
package dev.balsa.node.command.server;

import org.jspecify.annotations.NullMarked;
