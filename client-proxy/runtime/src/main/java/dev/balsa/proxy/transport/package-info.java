/** The transport of event loops and their sockets, for both clients and links to nodes. */
@NullMarked
package dev.balsa.proxy.transport;

import org.jspecify.annotations.NullMarked;
