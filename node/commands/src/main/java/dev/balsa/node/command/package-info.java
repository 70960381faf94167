/** Redis' commands: one row and one method each, in packages by what they serve. */
@NullMarked
package dev.balsa.node.command;

import org.jspecify.annotations.NullMarked;
