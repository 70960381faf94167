package dev.balsa.proxy.pubsub;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;

/**
 * A published message. Immutable: the bytes must not be modified.
 *
 * @param kind {@code CHANNEL} or {@code SHARD}
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Publication(ChannelKind kind, ChannelName channel, byte[] payload) {
    /** The number of arguments in {@link #write}. */
    static final int WORDS = 3;

    public Publication(boolean shard, byte[] channel, byte[] payload) {
        this(shard ? ChannelKind.SHARD : ChannelKind.CHANNEL, new ChannelName(channel), payload);
    }

    static Publication read(Args args, int at) {
        return new Publication(args.number(at) != 0, args.copy(at + 1), args.copy(at + 2));
    }

    void write(RespWriter out) {
        out.bulk(kind == ChannelKind.SHARD ? 1 : 0);
        out.bulk(channel.bytes());
        out.bulk(payload);
    }

    long bytes() {
        return (long) channel.bytes().length + payload.length;
    }
}
