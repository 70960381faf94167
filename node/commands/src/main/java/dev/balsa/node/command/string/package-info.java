/** Commands on strings, and on the numbers, bitmaps and HyperLogLogs stored in them. */
@NullMarked
package dev.balsa.node.command.string;

import org.jspecify.annotations.NullMarked;
