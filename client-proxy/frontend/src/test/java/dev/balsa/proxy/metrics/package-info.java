/** Tests of figures and of how they are written. */
@NullMarked
package dev.balsa.proxy.metrics;

import org.jspecify.annotations.NullMarked;
