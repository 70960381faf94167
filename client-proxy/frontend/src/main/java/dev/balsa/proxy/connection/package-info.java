/** Ports and client connections: reading requests, dispatching them and writing replies. */
@NullMarked
package dev.balsa.proxy.connection;

import org.jspecify.annotations.NullMarked;
