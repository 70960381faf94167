package dev.balsa.node.controller;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import java.util.concurrent.CompletableFuture;

/** Sends node-local commands to the nodes of the cluster, including this one. Thread-safe. */
@FunctionalInterface
public interface NodeLinks {
    /** Returns the reply, which may be an error. The future fails if the node cannot be reached. */
    CompletableFuture<byte[]> ask(ClusterMap.Node node, Args command);
}
