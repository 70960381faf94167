/** Ends what fronts have left half done that ran a command over several groups. */
@NullMarked
package dev.balsa.node.lending;

import org.jspecify.annotations.NullMarked;
