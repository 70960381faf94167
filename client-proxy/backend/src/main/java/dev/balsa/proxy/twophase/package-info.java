/** The coordinator side of the two-phase commit across groups. The package uses no socket and no system clock. */
@NullMarked
package dev.balsa.proxy.twophase;

import org.jspecify.annotations.NullMarked;
