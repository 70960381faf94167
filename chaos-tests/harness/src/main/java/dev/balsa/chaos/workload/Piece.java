package dev.balsa.chaos.workload;

import dev.balsa.chaos.client.Bulk;
import dev.balsa.chaos.history.Value;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A uniquely identifiable large value, or a part of one. Each block starts with the number of the operation that wrote
 * it and its position, followed by bytes derived from those two. Immutable.
 *
 * @param number the operation's number, starting at 1; 0 denotes zero padding
 */
record Piece(long number, int blocks) implements Bulk {
    static final int BLOCK_BYTES = 4096;

    private static final int BLOCK_LONGS = BLOCK_BYTES / Long.BYTES;
    private static final long MIXED = 0x9e3779b97f4a7c15L;
    /** The number reported for a corrupt block. */
    private static final long DAMAGED = -1;

    @Override
    public int length() {
        return blocks * BLOCK_BYTES;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        for (int i = 0; i < blocks; i++) {
            fill(ByteBuffer.wrap(block), number, i);
            out.write(block);
        }
    }

    private static void fill(ByteBuffer block, long number, long place) {
        block.putLong(number).putLong(place);
        long next = (number + 1) * MIXED ^ place;
        for (int i = 2; i < BLOCK_LONGS; i++) {
            next += MIXED;
            block.putLong(next ^ next >>> 29);
        }
    }

    /** Decodes an incoming value into {@code [number place blocks]} for each piece. Owned by one thread. */
    static final class Reader implements ChunkConsumer {
        private final List<Value> runs = new ArrayList<>();
        private final byte[] block = new byte[BLOCK_BYTES];
        private final byte[] right = new byte[BLOCK_BYTES];
        private long number;
        private long from;
        private long count;

        @Override
        public void take(InputStream in, int length) throws IOException {
            for (int left = length; left > 0; left -= BLOCK_BYTES) {
                int bytes = Math.min(left, BLOCK_BYTES);
                if (in.readNBytes(block, 0, bytes) < bytes) {
                    throw new EOFException("connection closed within a reply");
                }
                add(bytes);
            }
        }

        private void add(int bytes) {
            ByteBuffer head = ByteBuffer.wrap(block);
            long whose = head.getLong();
            long place = head.getLong();
            if (whose == 0 && place == 0) {
                Arrays.fill(right, (byte) 0);
            } else {
                fill(ByteBuffer.wrap(right), whose, place);
            }
            if (bytes < BLOCK_BYTES || !Arrays.equals(block, right)) {
                whose = DAMAGED;
                place = 0;
            }
            boolean goesOn = count > 0 && whose == number && (whose <= 0 || place == from + count);
            if (!goesOn) {
                end();
                number = whose;
                from = place;
            }
            count++;
        }

        private void end() {
            if (count > 0) {
                runs.add(Value.numbers(List.of(number, from, count)));
                count = 0;
            }
        }

        /** Returns the pieces read so far. */
        Value value() {
            end();
            return Value.vector(runs);
        }
    }
}
