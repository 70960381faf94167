package dev.balsa.node.bootstrap;

import dev.balsa.proto.cluster.ClusterMap;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/** Recognizes connections from the machines of a cluster that has no {@code cluster-secret}. Stateless. */
public final class MemberAddresses {
    private MemberAddresses() {}

    /** Always false for a standalone server. May resolve host names. */
    public static boolean contain(ClusterMap map, SocketAddress peer) {
        return map.nodes().size() > 1
                && peer instanceof InetSocketAddress inet
                && map.nodes().stream().anyMatch(node -> isAt(node.host(), inet.getAddress()));
    }

    private static boolean isAt(String host, InetAddress peer) {
        try {
            // A connection to any loopback address comes from 127.0.0.1.
            return Arrays.stream(InetAddress.getAllByName(host))
                    .anyMatch(
                            address -> address.equals(peer) || address.isLoopbackAddress() && peer.isLoopbackAddress());
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
