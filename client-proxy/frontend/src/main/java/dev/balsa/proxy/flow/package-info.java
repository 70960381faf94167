/** Ordering and flow control of a connection's requests and replies. */
@NullMarked
package dev.balsa.proxy.flow;

import org.jspecify.annotations.NullMarked;
