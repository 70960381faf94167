/** Background statistics on the memory that keys use, and the admission limit of the Java heap. */
@NullMarked
package dev.balsa.node.replica.keystats;

import org.jspecify.annotations.NullMarked;
