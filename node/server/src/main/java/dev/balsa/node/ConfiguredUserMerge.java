package dev.balsa.node;

import dev.balsa.node.admin.UserWriter;
import dev.balsa.node.bootstrap.VersionFile;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.acl.ConfiguredUsers;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.Plan;
import dev.balsa.proxy.acl.UserRecord;
import dev.balsa.proxy.acl.Users;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the edits of a starting node's configuration to the cluster's users; see {@link ConfiguredUsers}. Immutable.
 *
 * @param peers supplies the cluster addresses of the other nodes
 * @param ask sends a command to such an address
 */
record ConfiguredUserMerge(
        Users users,
        MetadataStore metadata,
        VersionFile version,
        Supplier<List<String>> peers,
        BiFunction<String, Args, CompletableFuture<byte[]>> ask) {
    private static final Logger LOG = LoggerFactory.getLogger(ConfiguredUserMerge.class);

    /** Called when the node has the committed users. Blocks, and may be repeated after a failure. */
    void run() throws IOException, InterruptedException {
        ConfiguredUsers configured = users.configured();
        UserWriter writer = new UserWriter(metadata, users);
        Definition own = users.definition();
        if (own.version() == 0 && (!mustReplicate() || writer.write(Plan.Change.of(own, Map.of())))) {
            configured.applied(Set.of());
            return;
        }
        if (configured.isFirst() || configured.isEdited()) {
            merge(configured, writer);
        }
        List<String> differing = configured.differingFrom(users.definition());
        if (!differing.isEmpty()) {
            LOG.info("ACL commands or other nodes have overridden the configuration of these users: {}", differing);
        }
    }

    /**
     * Until the first change, each node follows its own configuration, and an outdated one would keep a replaced
     * password. A proxy of an earlier release drops its own password at that change.
     */
    private boolean mustReplicate() {
        return users.configured().isEdited() && !peers.get().isEmpty() && version.supports(Feature.CONFIGURED_USERS);
    }

    private void merge(ConfiguredUsers configured, UserWriter writer) throws IOException, InterruptedException {
        List<@Nullable UserRecord> others = askOthers();
        Definition inForce;
        ConfiguredUsers.Merge merge;
        do {
            inForce = users.definition();
            merge = configured.merge(inForce, others);
        } while (!merge.changes().isEmpty() && !writer.write(Plan.Change.of(inForce, merge.changes())));
        if (!merge.changes().isEmpty()) {
            LOG.info(
                    "the configuration has changed these users: {}",
                    merge.changes().keySet());
        }
        if (!merge.heldBack().isEmpty()) {
            LOG.warn(
                    "the configuration of {} is NOT APPLIED, because it would bring back a revoked password or"
                            + " permission. If that is intended, restart the other nodes with it too, or use ACL"
                            + " SETUSER or ACL LOAD",
                    String.join(", ", merge.heldBack()));
        }
        configured.applied(merge.heldBack());
    }

    /** Adopts the histories of the other nodes, because this one may have missed changes. */
    private List<@Nullable UserRecord> askOthers() throws IOException, InterruptedException {
        List<CompletableFuture<byte[]>> replies = peers.get().stream()
                .map(peer -> ask.apply(peer, UserRecord.query()))
                .toList();
        List<@Nullable UserRecord> records = new ArrayList<>();
        boolean informed = replies.isEmpty() || metadata.isLeader();
        for (CompletableFuture<byte[]> reply : replies) {
            UserRecord other = null;
            try {
                byte[] bytes = metadata.cluster().await(reply);
                informed |= bytes[0] != '-';
                other = UserRecord.ofReply(bytes);
            } catch (IOException e) {
                LOG.debug("a node has not told its configured users: {}", e.getMessage());
            }
            if (other != null) {
                users.takeHistory(other);
            }
            records.add(other);
        }
        if (!informed) {
            throw new IOException("no other node has told its configured users");
        }
        return records;
    }
}
