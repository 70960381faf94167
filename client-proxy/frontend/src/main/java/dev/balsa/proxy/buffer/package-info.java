/** Byte queues that grow with the received data, and the limits on their total memory. */
@NullMarked
package dev.balsa.proxy.buffer;

import org.jspecify.annotations.NullMarked;
