/** Tests of the behavior common to all group implementations, and of the module's structure. */
@NullMarked
package dev.balsa.raft;

import org.jspecify.annotations.NullMarked;
