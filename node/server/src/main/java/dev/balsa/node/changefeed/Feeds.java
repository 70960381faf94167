package dev.balsa.node.changefeed;

import dev.balsa.node.admin.AdminCall;
import dev.balsa.node.admin.AdminRow;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.config.Settings;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The feeds of all groups of a node. Thread-safe. */
public final class Feeds {
    private final List<FeedBackend> groups = new CopyOnWriteArrayList<>();
    private final Supplier<String> missing;
    private volatile long bytesMax;

    /** @param missing why not all groups are here; empty: they are */
    public Feeds(ReplicaRegistry groups, Settings settings, Supplier<String> missing) {
        this.missing = missing;
        groups.forEach(this::add);
        groups.listen(new ReplicaRegistry.Listener(this::add, this::remove));
        settings.onChange("feed-max-bytes", value -> {
            bytesMax = Long.parseLong(value);
            this.groups.forEach(group -> group.keep(bytesMax));
            return null;
        });
    }

    /** A group more is here. */
    private void add(Replica group) {
        FeedBackend feed = new FeedBackend(group);
        feed.keep(bytesMax);
        groups.add(feed);
    }

    /** A group has ended. */
    private void remove(Replica group) {
        groups.removeIf(feed -> feed.group() == group.id());
    }

    /** A group of this node, with its feed; null: it is not here. */
    public @Nullable Backend group(int id) {
        for (FeedBackend group : groups) {
            if (group.group() == id) {
                return group;
            }
        }
        return null;
    }

    /** Whether changes are kept. The key of a group's stream is in one of its slots, so these stay meanwhile. */
    public boolean areOn() {
        return bytesMax != 0;
    }

    public AdminRow row() {
        return new AdminRow(InternalCommand.FEEDS, this::keys);
    }

    // BALSA FEEDS: the key of each group's stream, and the id behind which the next changes come.
    private void keys(AdminCall call) {
        if (!areOn()) {
            call.reply().error("ERR there are no feeds: set feed-max-bytes, on all nodes");
            return;
        }
        if (!missing.get().isEmpty()) {
            call.reply().error("ERR " + missing.get());
            return;
        }
        // One without slots has no key, and no changes.
        List<FeedBackend> serving = groups.stream().filter(group -> !group.key().isEmpty()).toList();
        call.reply().array(2L * serving.size());
        serving.forEach(group -> {
            call.reply().bulk(group.key());
            call.reply().bulk(group.end());
        });
    }

    /** Called each second. */
    public void reconcile() {
        groups.forEach(FeedBackend::reconcile);
    }
}
