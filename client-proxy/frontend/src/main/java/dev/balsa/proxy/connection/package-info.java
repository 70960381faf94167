/** Ports and the connections to them: what clients say is read, brought to who serves it, and answered. */
@NullMarked
package dev.balsa.proxy.connection;

import org.jspecify.annotations.NullMarked;
