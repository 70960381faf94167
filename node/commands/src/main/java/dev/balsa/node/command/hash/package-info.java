/** Commands on hashes and on the expiry times of their fields. */
@NullMarked
package dev.balsa.node.command.hash;

import org.jspecify.annotations.NullMarked;
