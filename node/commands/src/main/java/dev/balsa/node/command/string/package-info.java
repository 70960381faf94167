/** Strings, and what is kept in them: numbers, bits, HyperLogLogs. */
@NullMarked
package dev.balsa.node.command.string;

import org.jspecify.annotations.NullMarked;
