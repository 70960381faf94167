/**
 * All reflective access to JRaft 1.4.1 and Disruptor 3.3.7, which pins both versions. {@link
 * dev.balsa.raft.jraft.patch.PrivateField} lists each member with its reason. A replica refuses to start if one is
 * missing.
 */
@NullMarked
package dev.balsa.raft.jraft.patch;

import org.jspecify.annotations.NullMarked;
