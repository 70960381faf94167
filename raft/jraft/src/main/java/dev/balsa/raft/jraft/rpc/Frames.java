package dev.balsa.raft.jraft.rpc;

import dev.balsa.raft.jraft.lease.LeaseMessage;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.zip.CRC32C;

/**
 * The frame format of all messages on a connection. Stateless.
 *
 * <pre>
 *  0        4      5              13       15
 *  | length | kind | call id       | type   | body ... | checksum |
 *    int32    int8   int64           int16               int32
 * </pre>
 *
 * All numbers are big endian; the length counts the bytes after it. The checksum is the CRC32C of everything between
 * the length and the checksum. Handshake frames have none, so that a version mismatch is reported as such. The checksum
 * protects an entry in transit between two logs: TCP's own checksum misses one corrupt segment in 65,536, and a
 * follower must not acknowledge bytes that its leader never sent.
 *
 * <p>The type is a {@link MessageType} code in requests and replies, 1 in a positive confirmation, and otherwise 0. The
 * body is protobuf in requests and replies, UTF-8 text in an error, an 8-byte term and a group name in a confirmation
 * request, a {@link LeaseMessage} in both lease frames, and empty in ping, pong and confirmation. {@link Handshake}
 * describes its own four kinds.
 */
final class Frames {
    static final byte REQUEST = 1;
    static final byte REPLY = 2;
    static final byte ERROR = 3;
    static final byte PING = 4;
    static final byte PONG = 5;
    static final byte HELLO = 6;
    static final byte CHALLENGE = 7;
    static final byte PROOF = 8;
    static final byte WELCOME = 9;
    /** Asks whether the term is still the receiver's; see {@link TermSource}. */
    static final byte CONFIRM = 10;

    static final byte CONFIRMED = 11;
    /** A lease request and its reply. Earlier releases close the connection, so they must not receive one. */
    static final byte LEASE = 12;

    static final byte LEASED = 13;

    static final int LENGTH_BYTES = 4;
    /** The size of kind, call id and type, which the length includes along with the body. */
    static final int HEAD_BYTES = 1 + 8 + 2;

    static final int OVERHEAD_BYTES = LENGTH_BYTES + HEAD_BYTES;
    /** The checksum ends every frame except those of the handshake. */
    static final int CHECKSUM_BYTES = 4;

    /** The maximum frame size before authentication. Text of another protocol decodes as a far greater length. */
    static final int HANDSHAKE_MAX_BYTES = 1024;

    private Frames() {}

    /** The number of checksum bytes after the body of a frame of that kind. */
    static int checksumBytes(byte kind) {
        return kind >= HELLO && kind <= WELCOME ? 0 : CHECKSUM_BYTES;
    }

    /** Computes the checksum of a frame's head and body, excluding the length. */
    static int checksum(CRC32C crc, ByteBuf frame, int start, int bodyBytes) {
        crc.reset();
        crc.update(frame.internalNioBuffer(start + LENGTH_BYTES, HEAD_BYTES + bodyBytes));
        return (int) crc.getValue();
    }

    static LeaseMessage leaseMessage(ByteBuf in, int bodyBytes) {
        LeaseMessage message = LeaseMessage.of(in.nioBuffer(in.readerIndex(), bodyBytes));
        if (message == null) {
            throw new CorruptedFrameException("malformed lease message");
        }
        return message;
    }

    /** Writes a complete frame without a body. */
    static void writeEmpty(ByteBuf out, byte kind) {
        int start = out.writerIndex();
        writeHead(out, kind, 0, 0, 0);
        out.writeInt(checksum(new CRC32C(), out, start, 0));
    }

    static void writeHead(ByteBuf out, byte kind, long callId, int type, int bodyBytes) {
        out.writeInt(HEAD_BYTES + bodyBytes + checksumBytes(kind));
        out.writeByte(kind);
        out.writeLong(callId);
        out.writeShort(type);
    }
}
