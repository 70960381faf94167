/** Commands that wait before the log, because what they need is in use. */
@NullMarked
package dev.balsa.node.held;

import org.jspecify.annotations.NullMarked;
