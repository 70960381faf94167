package dev.balsa.node.archiving;

import dev.balsa.node.backup.Owner;
import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.bootstrap.NodeIdentity;
import dev.balsa.node.bootstrap.Recovery;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tells a backup destination which cluster this is. Node IDs cannot, because a rebuilt cluster has the same ones. */
public record ClusterIdentity(LocalMember member, MetadataStore metadata, Path directory) {
    /** Assigns the cluster's ID on the first call. */
    public Owner owner() throws IOException {
        Recovery recovery = member.recovery();
        try {
            String id = metadata.cached().id().isEmpty()
                    ? metadata.readRetrying().id()
                    : metadata.cached().id();
            if (id.isEmpty() && member.level().supports(Feature.CLUSTER_ID)) {
                RespReply reply = metadata.cluster()
                        .call(ReplicaRegistry.METADATA_GROUP, InternalCommand.IDENTIFY.words(NodeIdentity.random()));
                if (!(reply instanceof RespReply.Bulk assigned)) {
                    throw new IOException("the cluster has no ID yet: " + reply);
                }
                id = assigned.text();
            }
            long created = id.isEmpty()
                    ? 0
                    : Files.getLastModifiedTime(directory.resolve(NodeIdentity.FILE))
                            .toMillis();
            return new Owner(id, recovery.generation(), recovery.shortId(), created);
        } catch (InterruptedException e) {
            throw Futures.interrupted(e);
        }
    }
}
