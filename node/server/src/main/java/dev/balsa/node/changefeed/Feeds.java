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

/** The change feeds of all groups of a node. Thread-safe. */
public final class Feeds {
    private final List<FeedBackend> groups = new CopyOnWriteArrayList<>();
    private final Supplier<String> missing;
    private volatile long bytesMax;

    /** @param missing returns why this node lacks some groups, or an empty string if it has all */
    public Feeds(ReplicaRegistry groups, Settings settings, Supplier<String> missing) {
        this.missing = missing;
        groups.forEach(this::add);
        groups.listen(new ReplicaRegistry.Listener(this::add, this::remove));
        settings.followNumber("feed-max-bytes", bytes -> {
            bytesMax = bytes;
            this.groups.forEach(group -> group.keep(bytesMax));
        });
    }

    /** Called when a replica is added. */
    private void add(Replica group) {
        FeedBackend feed = new FeedBackend(group);
        feed.keep(bytesMax);
        groups.add(feed);
    }

    /** Called when a replica is removed. */
    private void remove(Replica group) {
        groups.removeIf(feed -> feed.group() == group.id());
    }

    /** Returns the backend of a local replica, including its feed, or null if there is none. */
    public @Nullable Backend group(int id) {
        for (FeedBackend group : groups) {
            if (group.group() == id) {
                return group;
            }
        }
        return null;
    }

    /** Returns whether feeds are enabled. A feed's key is in one of its group's slots, so slots cannot move then. */
    public boolean areOn() {
        return bytesMax != 0;
    }

    public AdminRow row() {
        return new AdminRow(InternalCommand.FEEDS, this::keys);
    }

    // BALSA FEEDS: the key of each group's feed, and the ID after which new changes follow.
    private void keys(AdminCall call) {
        if (!areOn()) {
            call.reply().error("ERR change feeds are disabled: set feed-max-bytes on all nodes");
            return;
        }
        if (!missing.get().isEmpty()) {
            call.reply().error("ERR " + missing.get());
            return;
        }
        // A group without slots has no key and no changes.
        List<FeedBackend> serving = groups.stream().filter(group -> !group.key().isEmpty()).toList();
        call.reply().array(2L * serving.size());
        serving.forEach(group -> {
            call.reply().bulk(group.key());
            call.reply().bulk(group.end());
        });
    }

    /** Called every second. */
    public void reconcile() {
        groups.forEach(FeedBackend::reconcile);
    }
}
