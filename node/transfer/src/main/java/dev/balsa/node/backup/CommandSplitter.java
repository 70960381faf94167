package dev.balsa.node.backup;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;

/** Splits a stream of bytes into RESP commands. Used by one thread. */
public final class CommandSplitter {
    private static final int BYTES_MAX = Integer.MAX_VALUE - 64;

    private final RespDecoder decoder = new RespDecoder(RespLimits.DEFAULT.withBulkMaxBytes(BYTES_MAX));
    private final Args command = new Args();
    private final Consumer<Args> receiver;
    private byte[] buffer = new byte[1 << 16];
    private int filled;

    /** @param receiver gets arguments that are valid until it returns */
    public CommandSplitter(Consumer<Args> receiver) {
        this.receiver = receiver;
    }

    public void add(byte[] bytes, int count) throws IOException {
        if (count > buffer.length - filled) {
            buffer = Arrays.copyOf(buffer, (int) Math.min(BYTES_MAX, Math.max(filled + count, 2L * filled)));
        }
        System.arraycopy(bytes, 0, buffer, filled, count);
        filled += count;
        int at = 0;
        while (at < filled) {
            int length = decoder.decode(buffer, at, filled, command);
            if (length < 0) {
                throw new DamagedException("the changes are damaged: " + decoder.error());
            }
            if (length == 0) {
                break;
            }
            receiver.accept(command);
            at += length;
        }
        if (at > 0) {
            filled -= at;
            System.arraycopy(buffer, at, buffer, 0, filled);
        }
    }

    /** Returns whether the bytes so far end with a complete command. */
    public boolean isComplete() {
        return filled == 0;
    }
}
