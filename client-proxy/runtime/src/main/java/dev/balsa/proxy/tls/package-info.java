/** TLS for listening ports, links and tools, with certificate files that are reloaded when they change. */
@NullMarked
package dev.balsa.proxy.tls;

import org.jspecify.annotations.NullMarked;
