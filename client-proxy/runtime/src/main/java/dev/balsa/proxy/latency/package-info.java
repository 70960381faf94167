/** How long things take, counted. Knows nothing of what they are. */
@NullMarked
package dev.balsa.proxy.latency;

import org.jspecify.annotations.NullMarked;
