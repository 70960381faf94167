/** Which backend serves a command, and what becomes of it on the way. */
@NullMarked
package dev.balsa.proxy.route;

import org.jspecify.annotations.NullMarked;
