/** Tests of metrics and their output formats. */
@NullMarked
package dev.balsa.proxy.metrics;

import org.jspecify.annotations.NullMarked;
