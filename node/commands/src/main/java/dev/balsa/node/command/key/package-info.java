/** Commands on keys of any type. */
@NullMarked
package dev.balsa.node.command.key;

import org.jspecify.annotations.NullMarked;
