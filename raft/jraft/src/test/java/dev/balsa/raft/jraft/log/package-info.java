/** Tests of JRaft's LogStorage on the segment log. */
@NullMarked
package dev.balsa.raft.jraft.log;

import org.jspecify.annotations.NullMarked;
