package dev.balsa.node.replica;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import io.netty.channel.DefaultEventLoop;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The state of a replica to which the test applies log entries directly. Owned by the test's thread. */
final class AppliedLog implements AfterEachCallback {
    private static final long MEMORY_BYTES = 1L << 30;

    private final int databases;
    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final EntryRunner runner;
    private ReplicaState state;
    private long index;

    AppliedLog(int databases) {
        this.databases = databases;
        state = new ReplicaState(new Keyspace(databases, MEMORY_BYTES, true));
        runner = new EntryRunner(state, new LongReplies(loop), (_, _, _) -> {}, () -> 0);
    }

    /** Returns the state after all entries so far. */
    ReplicaState state() {
        return state;
    }

    /** Applies the next entry, with the given log time. */
    void apply(long millis, Args... commands) {
        EntryWriter entry = new EntryWriter();
        entry.reset();
        for (Args command : commands) {
            entry.append(command, 0);
        }
        runner.apply(++index, 1, entry.finish(millis, 0));
    }

    /** Replaces the state with one loaded from a snapshot, as after a restart. */
    void restart(Path directory) throws IOException {
        try (StateSnapshot view = state.snapshot()) {
            SnapshotFiles.write(directory, view, new SnapshotFiles.SaveOptions(0, 0, true, Long.MAX_VALUE));
        }
        ReplicaState restored = new ReplicaState(new Keyspace(databases, MEMORY_BYTES, true));
        runner.restore(restored, index, SnapshotFiles.load(directory, restored));
        state.close();
        state = restored;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        state.close();
        var _ = loop.shutdownGracefully();
    }

    Keyspace keyspace() {
        return state.keyspace();
    }
}
