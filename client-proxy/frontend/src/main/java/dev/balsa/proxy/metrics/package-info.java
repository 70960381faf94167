/** Metric definitions, and their rendering for INFO and Prometheus. */
@NullMarked
package dev.balsa.proxy.metrics;

import org.jspecify.annotations.NullMarked;
