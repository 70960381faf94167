/** Bytes that wait: queues that grow with what has arrived, and how much memory all of them may take. */
@NullMarked
package dev.balsa.proxy.buffer;

import org.jspecify.annotations.NullMarked;
