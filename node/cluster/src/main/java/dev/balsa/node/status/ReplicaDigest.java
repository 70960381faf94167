package dev.balsa.node.status;

/** An element of the reply to BALSA DIGEST. All replicas of a group have the same digest at the same index. */
public record ReplicaDigest(int group, long index, String digest) {}
