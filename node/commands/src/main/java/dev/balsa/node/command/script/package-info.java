/** Scripts and functions, and what they reach through redis.call. */
@NullMarked
package dev.balsa.node.command.script;

import org.jspecify.annotations.NullMarked;
