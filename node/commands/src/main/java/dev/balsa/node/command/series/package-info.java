/** The commands of time series. */
@NullMarked
package dev.balsa.node.command.series;

import org.jspecify.annotations.NullMarked;
