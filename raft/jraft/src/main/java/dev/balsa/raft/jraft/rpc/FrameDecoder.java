package dev.balsa.raft.jraft.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Splits the incoming bytes into frames and dispatches each immediately, as a view of the receive buffer. Owned by the
 * channel's loop.
 *
 * <p>Frames do not become pipeline messages. A frame's body is not copied before it is parsed, and must not be used
 * after {@link #onFrame} returns.
 */
abstract class FrameDecoder extends ByteToMessageDecoder {
    /** Limits how far a long frame's buffer grows ahead of the data, so that a length alone cannot reserve memory. */
    private static final int RESERVE_MAX_BYTES = 1 << 20;

    /** The first two bytes of a TLS record: its type, and 3 for the major version. */
    private static final int TLS_HANDSHAKE = 0x1603;

    private static final int TLS_ALERT = 0x1503;

    private int frameMaxBytes = Frames.HANDSHAKE_MAX_BYTES;
    private final CRC32C crc = new CRC32C();
    private boolean received;

    /**
     * Handles one complete frame.
     *
     * @param in positioned at the body; it need not be consumed, because the next frame is found by length
     * @throws CorruptedFrameException if the frame is invalid, which closes the connection
     */
    abstract void onFrame(byte kind, long callId, int type, ByteBuf in, int bodyBytes);

    /** Sets the maximum size of subsequent frames. */
    final void admit(int newFrameMaxBytes) {
        frameMaxBytes = newFrameMaxBytes;
    }

    /** Returns whether any data has arrived since the last call. */
    final boolean receivedSinceLastCall() {
        boolean result = received;
        received = false;
        return result;
    }

    /** Returns the cause of a failure, without the decoder's wrapper. */
    static Throwable rootOf(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return cause == null || thrown instanceof CorruptedFrameException ? thrown : cause;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) throws Exception {
        received = true;
        // Entries of different groups that arrive together share one fdatasync.
        try (Wakeups _ = Wakeups.hold()) {
            super.channelRead(ctx, msg);
        }
    }

    @Override
    protected final void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (!ctx.channel().isActive() || in.readableBytes() < Frames.LENGTH_BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        if (length < Frames.HEAD_BYTES || length > frameMaxBytes) {
            in.skipBytes(in.readableBytes());
            if (length >>> 16 == TLS_HANDSHAKE || length >>> 16 == TLS_ALERT) {
                throw new CorruptedFrameException("the peer uses TLS, but this node does not");
            }
            throw new CorruptedFrameException(
                    "frame of " + length + " bytes, allowed range is " + Frames.HEAD_BYTES + " to " + frameMaxBytes);
        }
        int missing = Frames.LENGTH_BYTES + length - in.readableBytes();
        if (missing > 0) {
            if (in.refCnt() == 1) {
                in.ensureWritable(Math.min(missing, RESERVE_MAX_BYTES));
            }
            return;
        }
        int start = in.readerIndex();
        in.skipBytes(Frames.LENGTH_BYTES);
        int end = in.readerIndex() + length;
        byte kind = in.readByte();
        long callId = in.readLong();
        int type = in.readUnsignedShort();
        try {
            int bodyBytes = length - Frames.HEAD_BYTES - Frames.checksumBytes(kind);
            check(in, start, bodyBytes, end);
            onFrame(kind, callId, type, in, bodyBytes);
        } finally {
            in.readerIndex(end);
        }
    }

    private void check(ByteBuf in, int start, int bodyBytes, int end) {
        boolean checked = start + Frames.OVERHEAD_BYTES + bodyBytes < end;
        if (bodyBytes < 0
                || checked && Frames.checksum(crc, in, start, bodyBytes) != in.getInt(end - Frames.CHECKSUM_BYTES)) {
            in.readerIndex(in.writerIndex());
            throw new CorruptedFrameException("checksum mismatch in a frame of " + (end - start) + " bytes");
        }
    }
}
