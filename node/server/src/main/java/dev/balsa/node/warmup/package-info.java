/** The warm-up, which has the JVM compile the request path while a new process is still idle. */
@NullMarked
package dev.balsa.node.warmup;

import org.jspecify.annotations.NullMarked;
