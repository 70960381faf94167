package dev.balsa.node.archiving;

import dev.balsa.node.backup.origin.BackupPeer;
import dev.balsa.node.backup.origin.BufferSpace;
import dev.balsa.node.backup.origin.ChangeBuffer;
import dev.balsa.node.backup.origin.Cut;
import dev.balsa.node.backup.origin.MarkQueue;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.psync.FullCopy;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proxy.config.Settings;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The changes, marks and views that this node keeps for the writer of the backups. Thread-safe. */
public final class LocalPeer implements BackupPeer, AutoCloseable {
    private final ReplicaRegistry replicas;
    private final Settings settings;
    private final BufferSpace space;
    private final FullCopy.Place place;
    private final MarkQueue marks = new MarkQueue();
    /** A recorder outlives its replica until the last changes of a removed group are archived. */
    private final Map<Integer, BufferRecorder> recorders = new ConcurrentSkipListMap<>();

    private final Map<Long, SavedView> views = new ConcurrentSkipListMap<>();
    /** The IDs of an earlier process must not be valid. */
    private final AtomicLong viewIds = new AtomicLong(new SecureRandom().nextLong() >>> 2);

    private final ExecutorService saver = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("balsa-backup-view").factory());
    private volatile boolean standby;
    private Set<Integer> archivedGroups = Set.of();

    public LocalPeer(ReplicaRegistry replicas, NodeConfig config, Settings settings) throws IOException {
        this.replicas = replicas;
        this.settings = settings;
        space = BufferSpace.open(config.dir().resolve("backup-buffer"), config.diskReserveBytes());
        place = new FullCopy.Place(config.dir(), config.snapshotBytesPerSecondMax(), config.diskReserveBytes());
        settings.followNumber("backup-buffer-bytes", space::limit);
        settings.follow("backup-standby", value -> standby = value.equals("yes"));
    }

    /** Called before a replica replays its log, which refills the buffer after a restart. */
    public void attach(Replica replica) {
        BufferRecorder recorder = new BufferRecorder(replica, new ChangeBuffer(space));
        free(recorders.put(replica.id(), recorder));
        if (isLogging() && (standby || replica.spec().slots().isEmpty())) {
            replica.loop().execute(recorder::attach);
        }
    }

    private boolean isLogging() {
        return !settings.value("backup-to").isEmpty()
                && settings.value("backup-log").equals("yes");
    }

    private static void free(@Nullable BufferRecorder recorder) {
        if (recorder != null) {
            recorder.buffer().stop();
            recorder.buffer().release(Long.MAX_VALUE);
        }
    }

    /**
     * Starts or stops the recorders, and closes abandoned views.
     *
     * @param needed whether the writer reads a group from this node even without {@code backup-standby}
     */
    void reconcile(IntPredicate needed) {
        views.forEach((id, view) -> {
            if (view.isAbandoned()) {
                close(id);
            }
        });
        boolean logging = isLogging();
        for (Replica replica : replicas) {
            BufferRecorder recorder = recorders.get(replica.id());
            boolean wanted = logging && (standby || needed.test(replica.id()));
            if (recorder != null) {
                recorder.follow(() -> wanted || pinned(replica.id()) != Long.MAX_VALUE);
            }
        }
    }

    /** Returns the index after which the open views need the changes of a group. */
    private long pinned(int group) {
        return views.values().stream()
                .mapToLong(view -> view.pinned(group))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    MarkQueue marks() {
        return marks;
    }

    long bufferedBytes() {
        return space.bytes();
    }

    /** See {@link BackupCluster#announce}. */
    synchronized void announced(Cut cut, @Nullable Cut archived, List<String> users) {
        if (isLogging()) {
            marks.add(cut, users);
        }
        if (archived == null) {
            return;
        }
        marks.release(archived);
        recorders.forEach((group, recorder) -> {
            Long index = archived.indexes().get(group);
            if (index != null) {
                recorder.buffer().release(Math.min(index, pinned(group)));
            } else if (archivedGroups.contains(group)
                    && !cut.indexes().containsKey(group)
                    && !recorder.buffer().isBefore(Long.MAX_VALUE)) {
                free(recorders.remove(group));
            }
        });
        archivedGroups = archived.indexes().keySet();
    }

    @Override
    public ChangeBuffer.@Nullable Batch changes(int group, long after, long until) throws IOException {
        BufferRecorder recorder = recorders.get(group);
        if (recorder == null) {
            return null;
        }
        if (recorder.buffer().isBefore(Math.min(after + 1, until))
                && replicas.find(group).isPresent()) {
            var _ = Futures.await(recorder.catchUp());
        }
        return recorder.buffer().read(after, until);
    }

    @Override
    public View open(int group) throws IOException {
        Replica replica = replicas.find(group).orElse(null);
        BufferRecorder recorder = recorders.get(group);
        if (replica == null || recorder == null) {
            throw new IOException("this node has no replica of group " + group);
        }
        // The view of a lagging replica would need many changes.
        var _ = Futures.await(recorder.catchUp());
        long id = viewIds.incrementAndGet();
        SavedView view = new SavedView(replica, recorder::attachForView);
        views.put(id, view);
        try {
            return view.open(id);
        } catch (IOException e) {
            close(id);
            throw e;
        }
    }

    private SavedView view(long id) throws IOException {
        SavedView view = views.get(id);
        if (view == null) {
            throw new IOException("the copy of a group has expired, or its node has restarted");
        }
        return view;
    }

    @Override
    public long save(long view) throws IOException {
        return view(view).save(place, saver);
    }

    @Override
    public byte[] read(long view, long offset) throws IOException {
        return view(view).read(offset);
    }

    @Override
    public void close(long view) {
        SavedView removed = views.remove(view);
        if (removed != null) {
            removed.close();
        }
    }

    @Override
    public void close() {
        views.keySet().forEach(id -> close(id));
        saver.shutdown();
        space.close();
    }
}
