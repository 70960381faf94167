/** The Redis commands, each with one table row and one method, in packages by data type or purpose. */
@NullMarked
package dev.balsa.node.command;

import org.jspecify.annotations.NullMarked;
