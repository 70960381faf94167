package dev.balsa.node.changefeed;

import dev.balsa.node.admin.AdminCall;
import dev.balsa.node.admin.AdminRow;
import dev.balsa.node.bootstrap.VersionFile;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.StreamRead;
import dev.balsa.proxy.config.Settings;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The change feeds of all groups of a node. Thread-safe. */
public final class Feeds {
    private static final long REMOVED_KEPT_NANOS = TimeUnit.HOURS.toNanos(24);
    /** The time after which the cached metadata shows whether a closed replica's group was removed. */
    private static final long METADATA_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long STATUS_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int STATUS_AGAIN_MILLIS = 10;

    private final ReplicaRegistry replicas;
    private final String nodeId;
    private final Supplier<ClusterMap> map;
    private final VersionFile version;
    /** The feeds of all replicas, including those of groups that are being bootstrapped. */
    private final Map<Integer, FeedBackend> attached = new ConcurrentHashMap<>();
    /** The feeds of the replicas that serve, indexed by group. Replaced on each change, as each command reads it. */
    private volatile @Nullable FeedBackend[] serving = new FeedBackend[0];

    private final Map<Integer, RemovedFeed> closed = new ConcurrentSkipListMap<>();
    private volatile long bytesMax;

    /** Must be created before any replica. */
    public Feeds(ReplicaRegistry replicas, String nodeId, Supplier<ClusterMap> map, VersionFile version) {
        this.replicas = replicas;
        this.nodeId = nodeId;
        this.map = map;
        this.version = version;
        replicas.listen(new ReplicaRegistry.Listener(this::onAdded, this::onRemoved));
    }

    /** Starts to follow {@code feed-max-bytes}. */
    public void follow(Settings settings) {
        settings.followNumber("feed-max-bytes", this::keep);
    }

    private synchronized void keep(long bytes) {
        bytesMax = bytes;
        attached.values().forEach(feed -> feed.keep(bytes));
    }

    /** Gives a replica its feed. Called before the first entry is applied, so that a new group's feed is complete. */
    public synchronized void attach(Replica replica) {
        FeedBackend feed = new FeedBackend(replica);
        feed.keep(bytesMax);
        attached.put(replica.id(), feed);
    }

    private void onAdded(Replica replica) {
        serve(replica.id(), attached.get(replica.id()));
        closed.remove(replica.id());
    }

    private void onRemoved(Replica replica) {
        FeedBackend feed = attached.remove(replica.id());
        if (feed != null && areOn()) {
            closed.put(replica.id(), feed.close().join());
        }
        serve(replica.id(), null);
    }

    private synchronized void serve(int group, @Nullable FeedBackend feed) {
        @Nullable FeedBackend[] changed = Arrays.copyOf(serving, Math.max(serving.length, group + 1));
        changed[group] = feed;
        serving = changed;
    }

    /** Returns the backend of a local replica, including its feed, or null if there is none. */
    public @Nullable Backend group(int id) {
        return feed(id);
    }

    private @Nullable FeedBackend feed(int group) {
        @Nullable FeedBackend[] all = serving;
        return group >= 0 && group < all.length ? all[group] : null;
    }

    private boolean areOn() {
        return bytesMax != 0;
    }

    /** Called every second. */
    public void reconcile() {
        // A group whose bootstrap was abandoned has never served.
        attached.keySet().removeIf(group -> feed(group) == null && isRemoved(group));
        attached.values().forEach(FeedBackend::reconcile);
        closed.values()
                .removeIf(feed -> !areOn()
                        || System.nanoTime() - feed.sinceNanos()
                                > (isRemoved(feed.status().group()) ? REMOVED_KEPT_NANOS : METADATA_NANOS));
    }

    /** Returns whether a group has left the cluster. Group IDs are never reused. */
    private boolean isRemoved(int group) {
        ClusterMetadata metadata = replicas.metadataGroup().cluster();
        return group < metadata.groups().next()
                && !metadata.groups().bootstrapping().containsKey(group)
                && map.get().group(group) == null
                && metadata.map().epoch() > 0
                && ClusterMapCodec.decode(metadata.map().bytes()).group(group) == null;
    }

    public List<AdminRow> table() {
        return List.of(new AdminRow(InternalCommand.FEEDS, this::list), new AdminRow("xread", this::read));
    }

    // XREAD of a group key.
    private void read(AdminCall call) {
        Args args = call.args().copy();
        String key = args.text(StreamRead.of(args).idsAt() - 1);
        int group = FeedKeys.group(key);
        FeedBackend feed = feed(group);
        RemovedFeed removed = closed.get(group);
        if (!areOn()) {
            call.reply().error(FeedBackend.DISABLED);
        } else if (group < 0) {
            call.reply().error("ERR invalid feed key: BALSA FEEDS GROUPS returns the keys");
        } else if (feed != null) {
            call.later();
            feed.read(call.request(), args);
        } else if (!isRemoved(group)) {
            ClusterMap.Group row = map.get().group(group);
            call.reply()
                    .error(
                            row == null || row.members().contains(nodeId)
                                    ? "TRYAGAIN this node has no group " + group + " yet"
                                    : "ERR " + Placement.missing(map.get(), nodeId));
        } else if (removed != null) {
            call.later();
            removed.read(call.request(), args);
        } else {
            call.reply().error(RemovedFeed.gone(group));
        }
    }

    // BALSA FEEDS [GROUPS]: the key of each group's feed, and the ID after which new changes follow.
    private void list(AdminCall call) {
        boolean byGroup = call.args().count() > 2;
        String missing = Placement.missing(map.get(), nodeId);
        if (byGroup && (call.args().count() > 3 || !call.args().is(2, "GROUPS"))) {
            call.syntaxError();
        } else if (!areOn()) {
            call.reply().error(FeedBackend.DISABLED);
        } else if (!missing.isEmpty()) {
            call.reply().error("ERR " + missing);
        } else if (byGroup && !version.supports(Feature.TIMED_HANDOVER)) {
            // A proxy could send a group key to a node of an older release, which would route it by its slot.
            call.reply().error(version.get().unfinalizedError());
        } else {
            call.answerFrom(reply -> list(byGroup, reply));
        }
    }

    private void list(boolean byGroup, RespWriter reply) throws InterruptedException {
        long deadline = System.nanoTime() + STATUS_NANOS;
        String problem;
        do {
            try {
                Map<FeedBackend, FeedStatus> feeds = statuses(byGroup, deadline);
                if (FeedStatus.areConsistent(List.copyOf(feeds.values()))) {
                    write(feeds, byGroup, reply);
                    return;
                }
                problem = "slots are migrating between groups";
            } catch (ExecutionException e) {
                problem = String.valueOf(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage());
            } catch (TimeoutException _) {
                problem = "a group has no quorum, or this node lags behind it";
            }
            Thread.sleep(STATUS_AGAIN_MILLIS);
        } while (System.nanoTime() - deadline < 0);
        reply.error("TRYAGAIN " + problem);
    }

    private Map<FeedBackend, FeedStatus> statuses(boolean linearizable, long deadline)
            throws ExecutionException, InterruptedException, TimeoutException {
        Map<FeedBackend, FeedStatus> all = new LinkedHashMap<>();
        for (FeedBackend feed : serving) {
            if (feed != null) {
                all.put(feed, feed.status(linearizable).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
            }
        }
        return all;
    }

    private void write(Map<FeedBackend, FeedStatus> feeds, boolean byGroup, RespWriter reply) {
        if (byGroup) {
            List<RemovedFeed> removed = closed.values().stream()
                    .filter(feed -> isRemoved(feed.status().group()))
                    .toList();
            reply.array((long) feeds.size() + removed.size());
            feeds.values().forEach(status -> status.write(reply, false));
            removed.forEach(feed -> feed.status().write(reply, true));
            return;
        }
        // A group without slots has no slot key and no changes.
        feeds.values().removeIf(status -> status.slotKey().isEmpty());
        reply.array(2L * feeds.size());
        feeds.forEach((feed, status) -> {
            reply.bulk(status.slotKey());
            reply.bulk(feed.end());
        });
    }
}
