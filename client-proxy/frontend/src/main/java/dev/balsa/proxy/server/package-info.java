/** The cluster as one Redis primary: its identity, its totals and its sentinels, for non-cluster clients. */
@NullMarked
package dev.balsa.proxy.server;

import org.jspecify.annotations.NullMarked;
