package dev.balsa.node;

import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.bootstrap.MemberAddresses;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.acl.LinkLogin;
import dev.balsa.proxy.config.Settings;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Chooses the secret with which this node opens links, and the Raft peers that it admits. Thread-safe. */
final class ClusterCredentials {
    private final NodeConfig config;
    private final Settings settings;
    private final LocalMember identity;
    /** Null until the users have been loaded. */
    private volatile @Nullable LinkLogin linkLogin;

    ClusterCredentials(NodeConfig config, Settings settings, LocalMember identity) {
        this.settings = settings;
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
        if (config.clusterPort() == 0 && identity.map().nodes().size() == 1) {
            // No node can join this server.
            return false;
        }
        return isSecretValid() && !keepsOut(peer) || MemberAddresses.contain(identity.map(), peer);
    }

    private boolean isSecretValid() {
        LinkLogin login = linkLogin;
        return login == null
                ? identity.map().nodes().size() > 1
                        || !config.value("cluster-secret").isEmpty()
                : login.isSecretValid();
    }

    /** Protected mode applies to a Raft peer that proves nothing, as it does to a client. */
    private boolean keepsOut(SocketAddress peer) {
        return !config.authenticatesPeers()
                && settings.value("protected-mode").equals("yes")
                && !(peer instanceof InetSocketAddress inet && inet.getAddress().isLoopbackAddress());
    }
}
