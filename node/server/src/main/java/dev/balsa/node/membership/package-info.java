/** The controllers that keep this node's membership in step with the cluster map and with recoveries. */
@NullMarked
package dev.balsa.node.membership;

import org.jspecify.annotations.NullMarked;
