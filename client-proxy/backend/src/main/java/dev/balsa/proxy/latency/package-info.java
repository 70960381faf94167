/** General-purpose latency histograms. */
@NullMarked
package dev.balsa.proxy.latency;

import org.jspecify.annotations.NullMarked;
