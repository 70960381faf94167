/** List commands. */
@NullMarked
package dev.balsa.node.command.list;

import org.jspecify.annotations.NullMarked;
