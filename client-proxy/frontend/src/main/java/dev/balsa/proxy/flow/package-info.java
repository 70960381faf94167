/** Requests and replies of a connection in their order, and how much of them may wait. */
@NullMarked
package dev.balsa.proxy.flow;

import org.jspecify.annotations.NullMarked;
