package dev.balsa.node;

import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.bootstrap.MemberAddresses;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.acl.LinkLogin;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Chooses the secret with which this node opens links, and the Raft peers that it admits. Thread-safe. */
final class ClusterCredentials {
    private final NodeConfig config;
    private final LocalMember identity;
    /** Null until the users have been loaded. */
    private volatile @Nullable LinkLogin linkLogin;

    ClusterCredentials(NodeConfig config, LocalMember identity) {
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

    /** A Raft peer can write anything, so the secret alone admits it only while the secret is also valid for links. */
    boolean admitsRaftPeer(SocketAddress peer) {
        LinkLogin login = linkLogin;
        return (login == null
                        ? identity.map().nodes().size() > 1
                                || !config.value("cluster-secret").isEmpty()
                        : login.isSecretValid())
                || MemberAddresses.contain(identity.map(), peer);
    }
}
