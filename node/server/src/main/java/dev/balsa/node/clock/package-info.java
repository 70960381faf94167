/** The time on which the nodes of a cluster agree, although some of their wall clocks may be wrong. */
@NullMarked
package dev.balsa.node.clock;

import org.jspecify.annotations.NullMarked;
