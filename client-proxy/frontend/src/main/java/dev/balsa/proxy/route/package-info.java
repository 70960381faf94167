/** Routing of commands to backends, including splitting and retries. */
@NullMarked
package dev.balsa.proxy.route;

import org.jspecify.annotations.NullMarked;
