/**
 * Raft groups on SOFAJRaft. Only this module uses JRaft's types. {@code docs/design/jraft.md} lists the guards
 * against its hazards, and the changes to its behavior.
 */
@NullMarked
package dev.balsa.raft.jraft;

import org.jspecify.annotations.NullMarked;
