/** The static metadata of commands: name, arity, flags, keys. */
@NullMarked
package dev.balsa.proto.command;

import org.jspecify.annotations.NullMarked;
