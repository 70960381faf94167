package dev.balsa.node.backup.origin;

import dev.balsa.node.backup.CommandSplitter;
import dev.balsa.node.backup.GapException;
import dev.balsa.node.backup.Origin;
import dev.balsa.node.backup.RecoveryPointMarker;
import dev.balsa.node.source.SourceLink;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Receives a node's replication stream into a {@link ChangeBuffer}, with its offsets as indexes. It has a thread of its
 * own, because the node disconnects a replica that does not read. Thread-safe.
 */
final class FollowedStream {
    private static final int READ_BYTES = 256 << 10;
    private static final Duration ACK_INTERVAL = Duration.ofSeconds(1);
    private static final long USERS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeOrigin node;
    private final SourceLink.Answer start;
    private final ChangeBuffer buffer;
    private final MarkQueue marks = new MarkQueue();
    private volatile SourceLink link;
    private volatile boolean closed;
    /** Why no changes arrive; null while they do. */
    private volatile @Nullable IOException failure;

    // Owned by the receiving thread.
    private long offset;
    private long changedAt;
    private @Nullable List<String> users;
    private long usersNanos = System.nanoTime() - USERS_INTERVAL_NANOS;

    private FollowedStream(NodeOrigin node, SourceLink link, SourceLink.Answer start, BufferSpace space) {
        this.node = node;
        this.link = link;
        this.start = start;
        changedAt = start.offset();
        offset = changedAt;
        buffer = new ChangeBuffer(space);
        buffer.start(changedAt, 0);
    }

    static FollowedStream start(NodeOrigin node, BufferSpace space) throws IOException {
        SourceLink link = node.open();
        try {
            FollowedStream stream = new FollowedStream(node, link, link.follow("", 0), space);
            Thread.ofPlatform().daemon().name("balsa-changes").start(stream::run);
            return stream;
        } catch (IOException | RuntimeException e) {
            link.close();
            throw e;
        }
    }

    static String markId(String stream, long offset) {
        return stream + ":" + offset;
    }

    Origin.Position first() {
        String id = markId(start.id(), start.offset());
        return new Origin.Position(id, Long.toString(start.offset()), "stream " + id);
    }

    private void run() {
        while (!closed && !(failure instanceof GapException)) {
            try {
                if (failure != null) {
                    reconnect();
                }
                receive();
            } catch (IOException e) {
                failure = e;
            } catch (UserError e) {
                failure = new IOException(e.getMessage(), e);
            } catch (RuntimeException | Error e) {
                failure = new GapException("reading the changes failed: " + e);
            } finally {
                link.close();
            }
        }
    }

    private void reconnect() throws IOException {
        LockSupport.parkNanos(ACK_INTERVAL.toNanos());
        link = node.open();
        SourceLink.Answer answer = link.follow(start.id(), offset);
        if (!answer.id().equals(start.id()) || answer.offset() != offset) {
            throw new GapException(node + " has restarted its replication stream");
        }
        failure = null;
    }

    private void receive() throws IOException {
        CommandSplitter commands = new CommandSplitter(this::add);
        byte[] bytes = new byte[READ_BYTES];
        long acknowledgedNanos = System.nanoTime() - ACK_INTERVAL.toNanos();
        while (!closed) {
            long now = System.nanoTime();
            if (now - acknowledgedNanos >= ACK_INTERVAL.toNanos()) {
                link.acknowledge(offset);
                acknowledgedNanos = now;
            }
            // The users are not in the stream.
            if (now - usersNanos >= USERS_INTERVAL_NANOS) {
                users = node.users();
                usersNanos = now;
            }
            commands.add(bytes, link.read(bytes));
        }
    }

    private void add(Args command) {
        int length = command.end() - command.start();
        offset += length;
        long millis = RecoveryPointMarker.millis(command);
        if (millis != RecoveryPointMarker.NONE) {
            marks.add(new Origin.Mark(
                    markId(start.id(), offset), Instant.ofEpochMilli(millis), Long.toString(changedAt), users));
        } else if (command.count() > 1 || !command.is(0, "PING")) {
            buffer.append(
                    new GroupChange(offset, 0, 0, Map.of(), ByteBuffer.wrap(command.array(), command.start(), length)));
            changedAt = offset;
        }
    }

    /** Fails once all marks that arrived before a failure have been stored. */
    List<Origin.Mark> marks(int count) throws IOException {
        IOException broken = failure;
        List<Origin.Mark> next = marks.first(count);
        if (next.isEmpty() && broken != null) {
            throw broken;
        }
        return next;
    }

    Origin.Position write(Origin.Position after, Origin.Mark mark, OutputStream into) throws IOException {
        long until = Long.parseLong(mark.state());
        for (long at = Long.parseLong(after.state()); at < until; ) {
            ChangeBuffer.Batch batch = buffer.read(at, until);
            if (batch == null) {
                throw new GapException("the buffer in --spool was full");
            }
            while (batch.changes().hasRemaining()) {
                GroupChange.decode(batch.changes()).writeCommands(into);
            }
            at = batch.last();
        }
        return new Origin.Position(mark.id(), mark.state(), after.witness());
    }

    void release(Origin.Position archived) {
        marks.release(archived.id());
        buffer.release(Long.parseLong(archived.state()));
    }

    void close() {
        closed = true;
        link.close();
        buffer.stop();
        buffer.release(Long.MAX_VALUE);
    }
}
