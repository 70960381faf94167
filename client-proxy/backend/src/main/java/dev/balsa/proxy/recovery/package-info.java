/**
 * Session recovery, which makes writes exactly-once across a failover. The package uses no socket and no system clock.
 */
@NullMarked
package dev.balsa.proxy.recovery;

import org.jspecify.annotations.NullMarked;
