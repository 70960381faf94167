/** Label queries over the time series of all groups. */
@NullMarked
package dev.balsa.proxy.series;

import org.jspecify.annotations.NullMarked;
