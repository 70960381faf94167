/** Histories of client operations, in the format that Knossos and Elle read. */
@NullMarked
package dev.balsa.chaos.history;

import org.jspecify.annotations.NullMarked;
