/** Hashes and the deadlines of their fields. */
@NullMarked
package dev.balsa.node.command.hash;

import org.jspecify.annotations.NullMarked;
