/** The commands that rebuild a large value piece by piece, for slot migration and imports. */
@NullMarked
package dev.balsa.node.command.pieces;

import org.jspecify.annotations.NullMarked;
