/**
 * The messages that Balsa processes exchange, as subcommands of BALSA. All names and layouts are part of the released
 * wire format.
 */
@NullMarked
package dev.balsa.proto.internal;

import org.jspecify.annotations.NullMarked;
