package dev.balsa.node;

import dev.balsa.node.bootstrap.MemberAddresses;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.acl.LinkLogin;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Decides with which secret this node opens links, and which Raft peers it admits. Thread-safe. */
final class ClusterCredentials {
    private final NodeConfig config;
    private final NodeView.Identity identity;
    /** Null until the users are known. */
    private volatile @Nullable LinkLogin linkLogin;

    ClusterCredentials(NodeConfig config, NodeView.Identity identity) {
        this.config = config;
        this.identity = identity;
    }

    void usersLoaded(LinkLogin login) {
        linkLogin = login;
    }

    String linkSecret() {
        LinkLogin login = linkLogin;
        return login == null || identity.map().nodes().size() > 1 ? config.clusterSecret() : login.standaloneSecret();
    }

    /** A Raft peer can write anything, so knowing the secret counts only as long as it does for a link. */
    boolean admitsRaftPeer(SocketAddress peer) {
        LinkLogin login = linkLogin;
        return (login == null ? identity.map().nodes().size() > 1 || !config.value("cluster-secret").isEmpty()
                : login.isSecretValid()) || MemberAddresses.contain(identity.map(), peer);
    }
}
