package dev.balsa.node.export;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.resp.RespWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writes an append-only file: an optional RDB preamble, then commands. Owned by one thread. */
final class AofOutput extends EffectOutput implements Closeable {
    private static final int BUFFER_BYTES = 256 << 10;

    private final FileChannel channel;
    private final RespWriter text = new RespWriter(BUFFER_BYTES);
    private boolean hasOptionalPayload;

    /** Creates or truncates the file. */
    AofOutput(Path file) throws IOException {
        channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
    }

    /** Copies an RDB file as the preamble. Must precede all commands. */
    void preamble(Path rdb) throws IOException {
        try (FileChannel from = FileChannel.open(rdb, StandardOpenOption.READ)) {
            long size = from.size();
            for (long at = 0; at < size; ) {
                at += from.transferTo(at, size - at, channel);
            }
        }
    }

    /** Writes a keyspace as the RDB preamble. Must precede all commands. */
    void preamble(Keyspace read, long millis) throws IOException {
        try (Snapshot snapshot = read.snapshot()) {
            RdbWriter.write(snapshot, channel, RdbSaveOptions.plain(millis / 1000, read.usedBytes()));
        }
    }

    /** Writes a group's keys as the preamble, with the slots that a merge with other groups must check. */
    void preamble(ReplicaState state, long millis) throws IOException {
        byte[] slots = state.slots().toBytes();
        try (Snapshot snapshot = state.keyspace().snapshot()) {
            RdbWriter.write(
                    snapshot,
                    channel,
                    RdbSaveOptions.plain(millis / 1000, state.usedBytes())
                            .withFields(sink -> sink.field(SlotStates.FIELD, slots)));
        }
    }

    @Override
    protected boolean isForRedis() {
        return true;
    }

    @Override
    protected void optionalPayload() {
        hasOptionalPayload = true;
    }

    /** Returns whether Redis might skip a key, because it ignores a failed command in an append-only file. */
    boolean hasOptionalPayload() {
        return hasOptionalPayload;
    }

    /** Discards everything that has been written. */
    void clear() throws IOException {
        text.reset();
        channel.truncate(0);
    }

    @Override
    protected RespWriter next() throws IOException {
        if (text.length() >= BUFFER_BYTES) {
            flush();
        }
        return text;
    }

    @Override
    protected long length() {
        try {
            return channel.position() + text.length();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected void truncate(long length) {
        try {
            text.truncate((int) Math.max(0, length - channel.position()));
            channel.truncate(length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Syncs the file to disk and returns its length. */
    long finish() throws IOException {
        flush();
        channel.force(true);
        return channel.size();
    }

    private void flush() throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(text.array(), 0, text.length());
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
        text.reset();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
