package dev.balsa.node.cluster;

import dev.balsa.proto.cluster.ClusterMap;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Derived IDs of 40 hex digits. Stateless. */
public final class ClusterIds {
    private ClusterIds() {}

    /**
     * The replication ID that all members of a cluster, and no other cluster, report. They all keep the same data, so
     * they also form one shard.
     */
    public static String replicationId(ClusterMap map) {
        StringBuilder text = new StringBuilder();
        map.nodes().stream().map(ClusterMap.Node::id).sorted().forEach(text::append);
        return sha1(text.toString());
    }

    /** Returns the SHA-1 of a text as 40 hex digits. It is an identifier, not a security measure. */
    public static String sha1(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JDK does not provide SHA-1", e);
        }
    }
}
