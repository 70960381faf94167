package dev.balsa.node.backup;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.node.backup.store.Store;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Checksum;

/*
 *     segment = ( CHANGES* USERS? POINT )+ END
 *     frame   = type (1 byte), length (4), payload, CRC32C (4) of the file name and of all frames so far
 */
/** The content of a {@link Segment}. Both directions need constant memory. */
final class SegmentFile {
    /** A part of the commands, as in an AOF. */
    private static final int CHANGES = 'C';
    /** The users at the next point, as an ACL file. */
    private static final int USERS = 'U';

    private static final int POINT = 'P';
    /** The position from which the origin continues. */
    private static final int END = 'E';

    private static final int CHANGES_BYTES = 64 << 10;
    private static final int PAYLOAD_BYTES_MAX = 16 << 20;

    private SegmentFile() {}

    /** Receives the content of the log in order. */
    interface Sink {
        default void changes(byte[] commands) throws IOException {}

        default void users(List<String> lines) throws IOException {}

        default void point(Instant time) throws IOException {}
    }

    private static Checksum checksum(Segment segment) {
        Checksum checksum = new CRC32C();
        checksum.update(segment.name().getBytes(StandardCharsets.US_ASCII));
        return checksum;
    }

    /** Verifies a whole segment, passes on the points of the part, and returns the position at the segment's end. */
    static Origin.Position read(Store store, Route.Part part, Sink sink) throws IOException {
        Segment segment = part.segment();
        Checksum checksum = checksum(segment);
        try (InputStream raw = new BufferedInputStream(store.open(segment.name()))) {
            InputStream in = new CheckedInputStream(raw, checksum);
            long number = segment.from().number();
            while (true) {
                // Only the end of the file counts as damage. A store reports a broken connection with an exception.
                ByteBuffer head = ByteBuffer.wrap(next(in, 1 + Integer.BYTES, segment));
                int type = head.get();
                byte[] payload = next(in, head.getInt(), segment);
                if (ByteBuffer.wrap(next(raw, Integer.BYTES, segment)).getInt() != (int) checksum.getValue()
                        || type == END && raw.read() >= 0) {
                    throw damaged(segment);
                }
                if (type == END) {
                    return Origin.Position.parse(new String(payload, StandardCharsets.UTF_8));
                }
                if (number >= part.from().number() && number < part.to().number()) {
                    pass(type, payload, sink);
                }
                number += type == POINT ? 1 : 0;
            }
        }
    }

    private static void pass(int type, byte[] payload, Sink sink) throws IOException {
        switch (type) {
            case CHANGES -> sink.changes(payload);
            case USERS -> sink.users(UserVersion.lines(payload));
            case POINT ->
                sink.point(Instant.ofEpochMilli(ByteBuffer.wrap(payload).getLong()));
            default -> throw new IOException("the change log was written by a newer release of Balsa");
        }
    }

    private static byte[] next(InputStream in, int length, Segment segment) throws IOException {
        byte[] bytes = in.readNBytes(Math.clamp(length, 0, PAYLOAD_BYTES_MAX));
        if (bytes.length != length) {
            throw damaged(segment);
        }
        return bytes;
    }

    private static DamagedException damaged(Segment segment) {
        return new DamagedException(segment.name() + " is damaged: it does not match its checksum");
    }

    /** Encodes a segment. The bytes that are written to it as a stream are changes. */
    static final class Writer extends OutputStream implements Sink {
        private final Checksum checksum;
        private final DataOutputStream raw;
        private final DataOutputStream out;
        private final ByteBuffer pending = ByteBuffer.allocate(CHANGES_BYTES);

        Writer(Segment segment, OutputStream into) {
            checksum = checksum(segment);
            raw = new DataOutputStream(new BufferedOutputStream(into, 2 * CHANGES_BYTES));
            out = new DataOutputStream(new CheckedOutputStream(raw, checksum));
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int count = Math.min(length - done, pending.remaining());
                pending.put(bytes, offset + done, count);
                done += count;
                if (!pending.hasRemaining()) {
                    endChanges();
                }
            }
        }

        @Override
        public void changes(byte[] commands) throws IOException {
            write(commands);
        }

        @Override
        public void users(List<String> lines) throws IOException {
            frameAfterChanges(USERS, UserVersion.file(lines));
        }

        @Override
        public void point(Instant time) throws IOException {
            frameAfterChanges(
                    POINT,
                    ByteBuffer.allocate(Long.BYTES).putLong(time.toEpochMilli()).array());
        }

        void end(Origin.Position position) throws IOException {
            frameAfterChanges(END, position.text().getBytes(StandardCharsets.UTF_8));
            raw.flush();
        }

        private void endChanges() throws IOException {
            if (pending.position() > 0) {
                frame(CHANGES, pending.array(), pending.position());
                pending.clear();
            }
        }

        private void frameAfterChanges(int type, byte[] payload) throws IOException {
            if (payload.length > PAYLOAD_BYTES_MAX) {
                throw new IOException("the rules of the users exceed 16 MiB");
            }
            endChanges();
            frame(type, payload, payload.length);
        }

        private void frame(int type, byte[] payload, int length) throws IOException {
            out.writeByte(type);
            out.writeInt(length);
            out.write(payload, 0, length);
            raw.writeInt((int) checksum.getValue());
        }
    }
}
