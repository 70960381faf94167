/** The format of the log, and its filters. */
@NullMarked
package dev.balsa.node.logging;

import org.jspecify.annotations.NullMarked;
