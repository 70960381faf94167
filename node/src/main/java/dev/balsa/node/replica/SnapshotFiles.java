package dev.balsa.node.replica;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.rdb.RdbListener;
import dev.balsa.node.engine.rdb.RdbMerge;
import dev.balsa.node.engine.rdb.RdbReader;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.engine.state.ClusterMetadata;
import dev.balsa.node.engine.state.ClusterSpec;
import dev.balsa.node.engine.state.LongCommand;
import dev.balsa.node.engine.state.RestartLease;
import dev.balsa.node.engine.state.SharedMap;
import dev.balsa.node.engine.state.SharedUsers;
import dev.balsa.proto.cluster.ClusterMapCodec;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;

/** A group's snapshot on disk: one RDB file that redis-server loads too; what only Balsa needs stands in AUX fields. */
public final class SnapshotFiles {
    /** Name of the RDB file in a snapshot's directory. */
    public static final String FILE = "dump.rdb";

    private static final String LOG_TIME = "balsa-log-time";
    private static final String MARKS = "balsa-watched";
    private static final String WAITERS = "balsa-waiting";
    private static final String USERS = "balsa-users";
    private static final String MAP = "balsa-map";
    private static final String SCRIPTS = "balsa-scripts";
    /** There if an entry has said that commands have the effects of Redis 7.2 throughout. */
    private static final String AS_7_2 = "balsa-as-7.2";
    private static final String LEVEL_3 = "balsa-level-3";
    private static final String STOP_LEASE = "balsa-stop-lease";
    private static final String GROUPS = "balsa-groups";
    private static final String SOURCE = "balsa-source";
    private static final String SENDERS = "balsa-senders";
    private static final String LOANS = "balsa-loans";
    private static final String SLOTS = RdbMerge.SLOTS_FIELD;

    private SnapshotFiles() {}

    /** Writes the view; the file is on disk when it returns. */
    static void write(Path directory, Snapshot view, SaveOptions options) throws IOException {
        LinkedHashMap<String, byte[]> fields = new LinkedHashMap<>();
        fields.put(LOG_TIME, Long.toString(view.logMillis()).getBytes(StandardCharsets.US_ASCII));
        fields.put(SharedSettings.FIELD, SharedSettings.toField(view.limits()));
        if (view.marks().length > 0) {
            fields.put(MARKS, view.marks());
        }
        if (view.waiters().length > 0) {
            fields.put(WAITERS, view.waiters());
        }
        ClusterMetadata cluster = view.cluster();
        if (cluster.users().version() > 0) {
            fields.put(USERS, cluster.users().toBytes());
        }
        if (cluster.map().epoch() > 0) {
            fields.put(MAP, cluster.map().bytes());
        }
        if (!cluster.stopLease().equals(RestartLease.NONE)) {
            fields.put(STOP_LEASE, cluster.stopLease().toBytes());
        }
        if (cluster.groups().version() > 0) {
            fields.put(GROUPS, cluster.groups().toBytes());
        }
        if (view.source().length > 0) {
            fields.put(SOURCE, view.source());
        }
        if (view.slots().length > 0) {
            fields.put(SLOTS, view.slots());
        }
        if (view.sessions().length > 0) {
            fields.put(SENDERS, view.sessions());
        }
        if (view.transactions().length > 0) {
            fields.put(LOANS, view.transactions());
        }
        putScriptState(view, fields);
        try (FileChannel channel = FileChannel.open(
                directory.resolve(FILE),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            RdbWriter.write(
                    view,
                    channel,
                    new RdbSaveOptions(
                            options.createdMillis() / 1000,
                            options.usedBytes(),
                            fields,
                            options.compress(),
                            new Pace(channel, options.bytesPerSecondMax())));
            channel.force(true);
        }
    }

    private static void putScriptState(Snapshot view, Map<String, byte[]> fields) {
        byte[] scripts = view.scripts().toBytes();
        if (scripts.length > 0) {
            fields.put(SCRIPTS, scripts);
        }
        if (view.scripts().seenAs72()) {
            fields.put(AS_7_2, new byte[] {'1'});
        }
        if (view.scripts().isLevel3()) {
            fields.put(LEVEL_3, new byte[] {'1'});
        }
        fields.put(SharedSettings.SCRIPTS_FIELD, SharedSettings.toField(view.scripts().limits()));
    }

    /** @param compress whether long strings are compressed */
    record SaveOptions(long createdMillis, long usedBytes, boolean compress, long bytesPerSecondMax) {}

    /**
     * Loads the file into an empty keyspace; returns the log time of the view that was written, 0 for a file of
     * Redis'.
     */
    public static long load(Path directory, Keyspace into) throws IOException {
        LogTime time = new LogTime(into);
        RdbReader.load(directory.resolve(FILE), into, time);
        if (time.marks.length > 0) {
            // Only now: a key that is loaded is changed.
            into.marks().restore(time.marks);
        }
        if (time.waiters.length > 0) {
            into.waiters().restore(time.waiters);
        }
        into.slots().restore(time.slots);
        return time.millis;
    }

    private static final class LogTime implements RdbListener {
        private final Keyspace keyspace;
        long millis;
        byte[] marks = {};
        byte[] waiters = {};
        byte[] slots = {};

        LogTime(Keyspace keyspace) {
            this.keyspace = keyspace;
        }

        @Override
        public void field(String name, byte[] value) {
            if (name.equals(LOG_TIME)) {
                millis = Long.parseLong(new String(value, StandardCharsets.US_ASCII));
            } else if (name.equals(SharedSettings.FIELD)) {
                keyspace.limits(SharedSettings.ofField(value));
            } else if (name.equals(MARKS)) {
                marks = value;
            } else if (name.equals(WAITERS)) {
                waiters = value;
            } else if (name.equals(SLOTS)) {
                slots = value;
            } else if (name.equals(USERS)) {
                keyspace.cluster(keyspace.cluster().with(SharedUsers.of(value)));
            } else if (name.equals(MAP)) {
                SharedMap map = new SharedMap(ClusterMapCodec.decode(value).epoch(), value);
                keyspace.cluster(keyspace.cluster().with(map));
            } else if (name.equals(STOP_LEASE)) {
                keyspace.cluster(keyspace.cluster().with(RestartLease.of(value)));
            } else if (name.equals(GROUPS)) {
                keyspace.cluster(keyspace.cluster().with(ClusterSpec.of(value)));
            } else if (name.equals(SOURCE)) {
                keyspace.source().restore(value);
            } else if (name.equals(SENDERS)) {
                keyspace.sessions().restore(value);
            } else if (name.equals(LOANS)) {
                keyspace.transactions().restore(value);
            } else if (name.equals(AS_7_2)) {
                keyspace.scripts().seeAs72();
            } else if (name.equals(LEVEL_3)) {
                keyspace.scripts().raiseToLevel3();
            } else if (name.equals(SCRIPTS)) {
                keyspace.scripts().restore(value);
            } else if (name.equals(LongCommand.FIELD)) {
                keyspace.longCommand().restore(new String(value, StandardCharsets.US_ASCII));
            } else if (name.equals(LongCommand.BYTES_FIELD)) {
                keyspace.longCommand().restore(value);
            } else if (name.equals(SharedSettings.SCRIPTS_FIELD)) {
                keyspace.scripts().limits(SharedSettings.scriptLimits(value));
            }
        }

        @Override
        public void moved(long bytes, long keys) {}
    }
}
