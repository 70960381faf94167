/** Online slot migration between groups; {@link dev.balsa.node.state.SlotStates} describes the protocol. */
@NullMarked
package dev.balsa.node.reshard;

import org.jspecify.annotations.NullMarked;
