/**
 * {@code balsa simulate}: a deterministic simulation of whole clusters. This package loads the product's classes with
 * their clocks, threads, random numbers and sockets replaced. The subpackages run inside that class loader.
 */
@NullMarked
package dev.balsa.chaos.simulation;

import org.jspecify.annotations.NullMarked;
