/** The invariants. Each is checked when the product makes the decision that it constrains. */
@NullMarked
package dev.balsa.chaos.simulation.watch;

import org.jspecify.annotations.NullMarked;
