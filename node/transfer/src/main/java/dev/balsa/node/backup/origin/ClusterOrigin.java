package dev.balsa.node.backup.origin;

import dev.balsa.node.backup.GapException;
import dev.balsa.node.backup.Origin;
import dev.balsa.node.backup.Owner;
import dev.balsa.node.backup.RecoveryPointMarker;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.annotation.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Reads backups from the replicas of a cluster, wherever they are. No node needs all groups. */
public final class ClusterOrigin implements Origin {
    private static final int CUT_ATTEMPTS = 50;

    private final BackupCluster cluster;
    private final MarkQueue marks;
    private final GroupStreams streams;
    private volatile @Nullable Cut archived;
    /** The last position that was checked against a new cut. */
    private @Nullable Position checked;
    /** The last position whose log times the replicas have confirmed. */
    private @Nullable Position confirmed;

    /** @param marks this node's queue, which also has the marks of the previous writer */
    public ClusterOrigin(BackupCluster cluster, MarkQueue marks) {
        this.cluster = cluster;
        this.marks = marks;
        streams = new GroupStreams(cluster);
    }

    /** Marks a recovery point. Called every second, whatever the state of the destination. */
    public synchronized Cut mark() throws IOException {
        Cut cut = cluster.cut();
        cluster.announce(cut, archived);
        return cut;
    }

    private Cut markWithRetries() throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return mark();
            } catch (IOException e) {
                if (attempt == CUT_ATTEMPTS) {
                    throw e;
                }
                cluster.pause();
            }
        }
    }

    @Override
    public Owner owner() throws IOException {
        return cluster.owner();
    }

    @Override
    public Copy copy(Target target) throws IOException {
        try (GroupViews views = GroupViews.open(cluster)) {
            Cut cut = markWithRetries();
            Mark mark = cut.mark(cluster.users());
            if (!cut.indexes().keySet().equals(views.indexes().keySet())) {
                throw new IOException("the groups have changed");
            }
            target.changes(into -> {
                var _ = new GroupStreams(cluster).write(views.indexes(), cut.indexes(), Map.of(), true, into);
                into.write(RecoveryPointMarker.encode(mark.time()));
            });
            views.awaitSaved();
            target.data(views::write);
            return new Copy(mark, "0", 0);
        }
    }

    @Override
    public Position start() throws IOException {
        Cut cut = markWithRetries();
        return position(
                cut, streams.write(cut.indexes(), cut.indexes(), Map.of(), true, OutputStream.nullOutputStream()));
    }

    private String witnessPrefix() {
        return "groups " + cluster.history() + " ";
    }

    private Position position(Cut cut, SortedMap<Integer, Long> logTimes) {
        confirmed = new Position(cut.text(), Cut.textOf(cut.indexes()), witnessPrefix() + Cut.textOf(logTimes));
        return confirmed;
    }

    @Override
    public List<Mark> marks(Position after, int count) throws IOException {
        if (!after.witness().startsWith(witnessPrefix())) {
            throw new GapException("it was written before a recovery from a lost quorum, or by 'balsa backup keep'");
        }
        Cut previous = Cut.parse(after.id());
        if (!after.equals(confirmed)
                && !after.equals(checked)
                && !markWithRetries().includes(previous)) {
            throw new GapException("the cluster has an older state than the destination");
        }
        checked = after;
        marks.release(previous);
        List<Mark> next = new ArrayList<>();
        for (Mark mark : marks.first(count)) {
            Cut cut = Cut.parse(mark.id());
            // The last cuts of a deposed writer can arrive out of order.
            if (cut.includes(previous)) {
                next.add(mark);
                previous = cut;
            }
        }
        return next;
    }

    @Override
    public Position write(Position after, Mark mark, OutputStream into) throws IOException {
        Cut cut = Cut.parse(mark.id());
        Map<Integer, Long> logTimes =
                Cut.byGroup(after.witness().substring(witnessPrefix().length()));
        return position(
                cut,
                streams.write(
                        Cut.parse(after.id()).indexes(), cut.indexes(), logTimes, !after.equals(confirmed), into));
    }

    @Override
    public void release(Position position) {
        archived = Cut.parse(position.id());
    }
}
