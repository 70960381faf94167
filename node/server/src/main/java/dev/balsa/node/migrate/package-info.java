/** Takes over a running Redis: a copy of its data, then each of its changes, until clients move. */
@NullMarked
package dev.balsa.node.migrate;

import org.jspecify.annotations.NullMarked;
