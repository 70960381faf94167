/** The apply loop, which executes committed entries identically on every replica and in offline exports. */
@NullMarked
package dev.balsa.node.command.apply;

import org.jspecify.annotations.NullMarked;
