/** The disk tier of a node: its files, its threads, and the limits that decide when values move. */
@NullMarked
package dev.balsa.node.tier;

import org.jspecify.annotations.NullMarked;
