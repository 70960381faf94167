package dev.balsa.node.client;

import dev.balsa.node.cluster.MapChange;
import dev.balsa.node.cluster.SpecChange;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Applies typed changes to the metadata of a remote cluster, by compare-and-set. The log receives the resulting state
 * rather than the change, because every release must be able to apply the entry during a rolling upgrade.
 */
public final class MetadataClient {
    private static final int ATTEMPTS = 32;

    private final Supplier<ClusterReport> reports;
    private final GroupLeader leader;

    /** @param current the state after the attempt */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Attempt(boolean done, byte[] current) {}

    public MetadataClient(Supplier<ClusterReport> reports, ConnectOptions access) {
        this.reports = reports;
        this.leader = new GroupLeader(0, reports, access);
    }

    /** Reads the spec linearizably, by a compare-and-set that cannot succeed. */
    public ClusterSpec spec() throws IOException, InterruptedException {
        return ClusterSpec.of(compareAndSet(InternalCommand.SET_SPEC, ClusterSpec.NONE.toBytes()).current);
    }

    /** Returns false if the change is already in effect. A dry run only validates the change. */
    public boolean apply(SpecChange change, boolean dryRun) throws IOException, InterruptedException {
        while (true) {
            ClusterReport report = reports.get();
            ClusterSpec spec = spec();
            ClusterSpec next = change.applyTo(spec, report.map());
            if (next.equals(spec)) {
                return false;
            }
            ClusterVersions.requireResharding(report);
            if (dryRun || compareAndSet(InternalCommand.SET_SPEC, next.toBytes()).done) {
                return true;
            }
        }
    }

    /** Applies a change that was validated against {@code seen}. Returns false if the spec has changed since. */
    public boolean tryApply(ClusterSpec seen, SpecChange change) throws IOException, InterruptedException {
        ClusterSpec next = change.applyTo(seen, reports.get().map());
        return next.equals(seen) || compareAndSet(InternalCommand.SET_SPEC, next.toBytes()).done;
    }

    /** Applies a change that was validated against {@code seen}. Returns false if the map has changed since. */
    public boolean tryApply(ClusterMap seen, MapChange change) throws IOException, InterruptedException {
        return compareAndSet(
                        InternalCommand.SET_MAP,
                        ClusterMapCodec.encode(change.applyTo(seen).next()))
                .done;
    }

    /** @throws UserError if some node cannot apply a change of the map */
    public static void requireMapChanges(ClusterReport report) {
        ClusterVersions.requireField(report, "map-epoch", "apply membership changes");
        ClusterVersions.requireResharding(report);
    }

    /** Applies the change and returns the resulting map. */
    public ClusterMap apply(MapChange change) throws IOException, InterruptedException {
        ClusterReport report = reports.get();
        requireMapChanges(report);
        ClusterMap map = report.map();
        for (int i = 0; i < ATTEMPTS; i++) {
            ClusterMap changed = change.applyTo(map);
            if (changed.equals(map)) {
                return map;
            }
            Attempt attempt = compareAndSet(InternalCommand.SET_MAP, ClusterMapCodec.encode(changed.next()));
            map = ClusterMapCodec.decode(attempt.current);
            if (attempt.done) {
                return map;
            }
        }
        throw new UserError("the cluster map is being changed concurrently: retry");
    }

    private Attempt compareAndSet(InternalCommand command, byte[] next) throws IOException, InterruptedException {
        RespReply reply = leader.ask(command.array(next));
        if (reply instanceof RespReply.Array(List<RespReply> items)
                && items.size() == 2
                && items.get(0) instanceof RespReply.Int(long done)
                && items.get(1) instanceof RespReply.Bulk(byte[] current)) {
            return new Attempt(done == 1, current);
        }
        throw new IOException("unexpected reply to " + command.fullName() + ": " + reply);
    }
}
