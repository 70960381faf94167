/** State that the client connections of a process share: settings, registry and statistics. */
@NullMarked
package dev.balsa.proxy.frontend;

import org.jspecify.annotations.NullMarked;
