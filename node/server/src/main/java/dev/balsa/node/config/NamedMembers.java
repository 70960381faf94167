package dev.balsa.node.config;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.NodeNames;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Parses {@code cluster-members}, a line that is the same on every node. Ids are derived from the names alone, so they
 * are stable when a host's address changes or a member is added. Stateless.
 */
public final class NamedMembers {
    /** The default offset of the cluster port from the client port. */
    public static final int CLUSTER_DISTANCE = 100;

    private static final int RAFT_DISTANCE = 10_000;
    private static final int PORT_MAX = 65_535;
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private NamedMembers() {}

    /** The default ports of members; a cluster or Raft port of 0 is derived from the client port. */
    record Ports(int client, int cluster, int raft) {}

    /** @throws ConfigException if a name is invalid or duplicated */
    static List<ClusterMap.Node> of(String line, Ports ports) {
        List<ClusterMap.Node> members = new ArrayList<>();
        for (String word : line.toLowerCase(Locale.ROOT).split("[, ]+", -1)) {
            if (!word.isEmpty()) {
                members.add(member(word, ports));
            }
        }
        for (ClusterMap.Node member : members) {
            long same = members.stream()
                    .filter(other -> other.host().equals(member.host()) && other.raftPort() == member.raftPort())
                    .count();
            if (same > 1) {
                throw new ConfigException(
                        "cluster-members names " + member.host() + " twice: each member needs a distinct host or port");
            }
        }
        return members;
    }

    private static ClusterMap.Node member(String word, Ports ports) {
        if (!word.matches("[a-z0-9]([a-z0-9._-]{0,251}[a-z0-9])?(:[0-9]{1,5})?")) {
            throw new ConfigException("cluster-members: '" + word + "' is not a valid host or host:port");
        }
        int colon = word.indexOf(':');
        int client = colon < 0 ? ports.client() : Integer.parseInt(word.substring(colon + 1));
        int cluster = ports.cluster() != 0 ? ports.cluster() : client + CLUSTER_DISTANCE;
        int raft = ports.raft() != 0
                ? ports.raft()
                : client + RAFT_DISTANCE > PORT_MAX ? client - RAFT_DISTANCE : client + RAFT_DISTANCE;
        if (client < 1 || cluster > PORT_MAX) {
            throw new ConfigException(
                    "cluster-members: '" + word + "' needs a port from 1 to " + (PORT_MAX - CLUSTER_DISTANCE));
        }
        return new ClusterMap.Node(id(word), colon < 0 ? word : word.substring(0, colon), client, cluster, raft);
    }

    private static String id(String name) {
        try {
            byte[] text = ("balsa member " + name).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }

    /**
     * Returns the member that is this node.
     *
     * @param nodeName the configured name, or empty for the host name
     * @throws ConfigException if no member or more than one matches
     */
    static ClusterMap.Node self(List<ClusterMap.Node> members, String nodeName) {
        String name = nodeName.isEmpty() ? hostName() : nodeName;
        List<ClusterMap.Node> found = NodeNames.find(members, name);
        if (found.size() == 1) {
            return found.getFirst();
        }
        String all =
                members.stream().map(node -> node.host() + ":" + node.port()).collect(Collectors.joining(", "));
        throw new ConfigException((nodeName.isEmpty() ? "the host name is " : "node-name is ") + name
                + (found.isEmpty()
                        ? ", which is not among the cluster-members "
                        : ", which matches several of the cluster-members ")
                + all + ": set node-name to one of them");
    }

    private static String hostName() {
        try {
            return Files.exists(HOST_NAME)
                    ? Files.readString(HOST_NAME).strip()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            throw new ConfigException(
                    "cannot determine the host name: set node-name to this node's entry in cluster-members");
        }
    }
}
