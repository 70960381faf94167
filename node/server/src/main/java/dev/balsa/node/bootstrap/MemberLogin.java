package dev.balsa.node.bootstrap;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsConfig;
import dev.balsa.proxy.transport.LinkSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The credentials with which a starting node contacts the other members. Stateless. */
public final class MemberLogin {
    private MemberLogin() {}

    /** Returns the options for connecting to a node's cluster port as a member of its cluster. */
    public static ConnectOptions of(NodeConfig config) throws IOException {
        String proof = new String(LinkSecret.proof(config.clusterSecret()), StandardCharsets.US_ASCII);
        return new ConnectOptions(
                LinkSecret.USER, proof, config.tlsCluster() ? Tls.forTools(TlsConfig.of(config::value), false) : null);
    }
}
