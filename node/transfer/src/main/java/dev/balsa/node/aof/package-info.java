/** Import of RDB and AOF files, with the semantics of Redis. */
@NullMarked
package dev.balsa.node.aof;

import org.jspecify.annotations.NullMarked;
