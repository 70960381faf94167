/** What every command is made of: its row, an execution with its arguments and its reply, and what happens around it. */
@NullMarked
package dev.balsa.node.command.call;

import org.jspecify.annotations.NullMarked;
