package dev.balsa.node.backup.origin;

import dev.balsa.node.engine.rdb.RdbMerge;
import dev.balsa.node.engine.rdb.RdbProgress;
import dev.balsa.node.state.SlotStates;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A view of each group, on any nodes, such that each key is in exactly one of them. Used by one thread. */
final class GroupViews implements AutoCloseable {
    private static final int ATTEMPTS = 100;
    /** The views that wait for their turn are renewed after this many reads of another. */
    private static final int READS_PER_RENEWAL = 32;

    private final BackupCluster cluster;
    private final SortedMap<Integer, Source> sources = new TreeMap<>();
    private long reads;

    private GroupViews(BackupCluster cluster) {
        this.cluster = cluster;
    }

    /** Retries while a snapshot, a script or a slot migration is in the way, and starts to save the views. */
    static GroupViews open(BackupCluster cluster) throws IOException {
        for (int attempt = 1; ; attempt++) {
            GroupViews views = new GroupViews(cluster);
            try {
                views.openAll();
                return views;
            } catch (IOException e) {
                views.close();
                if (attempt == ATTEMPTS) {
                    throw e;
                }
                cluster.pause();
            }
        }
    }

    private void openAll() throws IOException {
        SortedMap<Integer, byte[]> slots = new TreeMap<>();
        for (int group : cluster.groups()) {
            Source source = openOne(group);
            sources.put(group, source);
            slots.put(group, source.view.slots().array());
        }
        if (!SlotStates.fit(slots)) {
            throw new IOException("slots are migrating");
        }
        var _ = save();
    }

    private Source openOne(int group) throws IOException {
        String reason = "it has no replica";
        for (BackupPeer peer : cluster.peers(group)) {
            try {
                return new Source(peer, peer.open(group));
            } catch (IOException e) {
                reason = String.valueOf(e.getMessage());
            }
        }
        throw new IOException("group " + group + " cannot be copied: " + reason);
    }

    Map<Integer, Long> indexes() {
        Map<Integer, Long> indexes = new TreeMap<>();
        sources.forEach((group, source) -> indexes.put(group, source.view.index()));
        return indexes;
    }

    /** Returns whether all views are saved. */
    private boolean save() throws IOException {
        for (Source source : sources.values()) {
            source.length = source.peer.save(source.view.id());
        }
        return sources.values().stream().allMatch(source -> source.length >= 0);
    }

    void awaitSaved() throws IOException {
        while (!save()) {
            cluster.pause();
        }
    }

    /** Streams the saved views as one RDB file. */
    void write(OutputStream into) throws IOException {
        RdbMerge.merge(sources, SlotStates.OWNERSHIP, Map.of(), Channels.newChannel(into), RdbProgress.NONE);
    }

    @Override
    public void close() {
        sources.values().forEach(source -> source.peer.close(source.view.id()));
    }

    private final class Source implements RdbMerge.Source {
        private final BackupPeer peer;
        private final BackupPeer.View view;
        private long length;

        Source(BackupPeer peer, BackupPeer.View view) {
            this.peer = peer;
            this.view = view;
        }

        @Override
        public long size() {
            return length;
        }

        @Override
        public int read(ByteBuffer into, long offset) throws IOException {
            if (++reads % READS_PER_RENEWAL == 0) {
                var _ = save();
            }
            byte[] bytes = peer.read(view.id(), offset);
            int count = Math.min(bytes.length, into.remaining());
            into.put(bytes, 0, count);
            return bytes.length == 0 ? -1 : count;
        }
    }
}
