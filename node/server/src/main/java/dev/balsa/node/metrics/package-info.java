/** A node's measurements and reports: the metric tables, INFO, readiness, and the slow request log. */
@NullMarked
package dev.balsa.node.metrics;

import org.jspecify.annotations.NullMarked;
