/** Commands on streams and their consumer groups. */
@NullMarked
package dev.balsa.node.command.stream;

import org.jspecify.annotations.NullMarked;
