/** Export of a replica's snapshot and log as a Redis append-only file, and the encoding of command effects. */
@NullMarked
package dev.balsa.node.export;

import org.jspecify.annotations.NullMarked;
