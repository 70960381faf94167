/** Commands that a frontend answers itself: about the connection, users, channels, and copies that clients keep. */
@NullMarked
package dev.balsa.proxy.command;

import org.jspecify.annotations.NullMarked;
