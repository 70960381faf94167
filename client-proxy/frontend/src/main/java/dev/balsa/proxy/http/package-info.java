/** The HTTP port for operators and monitoring: liveness, readiness, metrics and the web console. */
@NullMarked
package dev.balsa.proxy.http;

import org.jspecify.annotations.NullMarked;
