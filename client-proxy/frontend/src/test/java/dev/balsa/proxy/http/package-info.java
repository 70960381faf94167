/** Tests of the HTTP port for probes and metrics. */
@NullMarked
package dev.balsa.proxy.http;

import org.jspecify.annotations.NullMarked;
