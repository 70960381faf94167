/** The cluster tier: whole nodes and proxies, their clients, and an operator. */
@NullMarked
package dev.balsa.chaos.simulation.cluster;

import org.jspecify.annotations.NullMarked;
