/** One run of the simulation: its scenario, its nodes, proxies and clients, its faults, and its checks. */
@NullMarked
package dev.balsa.chaos.simulation.cluster;

import org.jspecify.annotations.NullMarked;
