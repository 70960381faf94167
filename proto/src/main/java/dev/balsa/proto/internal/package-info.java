/** The messages that Balsa processes exchange, as subcommands of BALSA. All names and layouts are released bytes. */
@NullMarked
package dev.balsa.proto.internal;

import org.jspecify.annotations.NullMarked;
