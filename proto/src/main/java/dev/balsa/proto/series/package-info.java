/** The queries of time series and their arithmetic, which groups and frontends share. */
@NullMarked
package dev.balsa.proto.series;

import org.jspecify.annotations.NullMarked;
