package dev.balsa.node;

import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsLinks;
import dev.balsa.raft.jraft.rpc.RaftTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import org.jspecify.annotations.Nullable;

/** Provides TLS for Raft links, with the certificates of the process. Immutable. */
record RaftLinks(TlsLinks links) implements RaftTls {
    /** Returns the TLS settings for this value of {@code tls-replication}, or null for {@code no}. */
    static @Nullable RaftLinks of(String value, Tls tls) {
        TlsLinks links = TlsLinks.of(value, tls);
        return links == null ? null : new RaftLinks(links);
    }

    @Override
    public ChannelHandler accepting(Channel channel) {
        return links.accepting(Tls.Port.REPLICAS).handler(channel);
    }

    @Override
    public ChannelHandler connecting(Channel channel) {
        return links.connect(channel);
    }
}
