/** The infrastructure shared by all commands: table rows, calls with their arguments and replies, and execution. */
@NullMarked
package dev.balsa.node.command.call;

import org.jspecify.annotations.NullMarked;
