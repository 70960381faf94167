/** The users of a process, how the cluster agrees on them, and what was denied. What rules mean is in {@code proto}. */
@NullMarked
package dev.balsa.proxy.acl;

import org.jspecify.annotations.NullMarked;
