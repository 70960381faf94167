package dev.balsa.raft.jraft.rpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;

/**
 * Mutual TLS between replicas. A handler is requested for each connection, so certificates can be replaced while the
 * process runs. The handler is first in the connection's pipeline, and may select the protocol from the peer's first
 * bytes. Thread-safe.
 *
 * <p>The certificate authority (CA) defines the cluster: exactly the holders of its certificates may connect. Host
 * names are not verified, because the addresses of replicas change, so the CA must sign only this cluster's processes
 * and clients. In addition, both ends must know the secret.
 */
public interface RaftTls {
    /** Returns the handler for an accepted connection. The peer must present a certificate signed by the CA. */
    ChannelHandler accepting(Channel channel);

    /** Returns the handler for an outgoing connection. It presents the local certificate and trusts only the CA. */
    ChannelHandler connecting(Channel channel);
}
