/** Change data capture: the changes of a group, exposed as the entries of a stream. */
@NullMarked
package dev.balsa.node.changefeed;

import org.jspecify.annotations.NullMarked;
