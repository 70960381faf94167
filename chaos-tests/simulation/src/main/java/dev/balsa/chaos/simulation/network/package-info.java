/** The simulated network: TCP connections for Netty and for blocking sockets. */
@NullMarked
package dev.balsa.chaos.simulation.network;

import org.jspecify.annotations.NullMarked;
