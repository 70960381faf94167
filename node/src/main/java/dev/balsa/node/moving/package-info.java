/** Brings slots from group to group while clients work; {@link dev.balsa.node.engine.shared.SlotStates} says how. */
@NullMarked
package dev.balsa.node.moving;

import org.jspecify.annotations.NullMarked;
