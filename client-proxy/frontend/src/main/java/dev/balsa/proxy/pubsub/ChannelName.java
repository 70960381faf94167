package dev.balsa.proxy.pubsub;

import dev.balsa.proto.command.Glob;
import dev.balsa.proto.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The bytes of a channel name or pattern, as a map key. Immutable: the bytes must not be modified. */
public final class ChannelName {
    private final byte[] bytes;
    private final int hash;

    public ChannelName(byte[] bytes) {
        this.bytes = bytes;
        this.hash = Arrays.hashCode(bytes);
    }

    public static ChannelName of(Args args, int i) {
        return new ChannelName(args.copy(i));
    }

    public byte[] bytes() {
        return bytes;
    }

    /** Returns whether this name, as a pattern, matches a channel. */
    public boolean matches(ChannelName channel) {
        return Glob.matches(bytes, 0, bytes.length, channel.bytes, 0, channel.bytes.length);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ChannelName name && Arrays.equals(bytes, name.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
