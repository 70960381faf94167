/**
 * Bugs that are planted in the nodes of a test cluster to verify that the checkers find them. The production classes
 * are not modified on disk.
 */
@NullMarked
package dev.balsa.chaos.bug;

import org.jspecify.annotations.NullMarked;
