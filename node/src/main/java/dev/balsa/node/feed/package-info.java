/** Each change of a group as an entry of a stream, for other systems to follow. */
@NullMarked
package dev.balsa.node.feed;

import org.jspecify.annotations.NullMarked;
