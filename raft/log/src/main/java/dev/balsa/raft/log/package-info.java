/**
 * The segment log: a Raft log stored as a directory of preallocated files, with one write and one fdatasync per batch.
 * Depends only on the JDK.
 *
 * <p>{@link dev.balsa.raft.log.SegmentLog} is the entry point for a running node, and
 * {@link dev.balsa.raft.log.SegmentLogReader} for tools that inspect a stopped one. {@code RecordFormat} and
 * {@code SegmentHeader} describe the on-disk format, and {@code SegmentLog} describes crash recovery.
 */
@NullMarked
package dev.balsa.raft.log;

import org.jspecify.annotations.NullMarked;
