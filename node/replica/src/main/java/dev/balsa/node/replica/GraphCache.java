package dev.balsa.node.replica;

import dev.balsa.node.search.Graphs;
import dev.balsa.node.search.Indexes;
import dev.balsa.proxy.task.BackgroundFailures;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the HNSW graphs of a replica's indexes whenever an eighth of them has changed, and restores them after the
 * state has been loaded. One chunk at a time is in memory. Owned by the group's loop.
 */
final class GraphCache implements BackgroundWork {
    private static final Logger LOG = LoggerFactory.getLogger(GraphCache.class);
    /** Fewer vectors are linked again within seconds. */
    private static final int CHANGES_MIN = 4_000;

    private static final int CHANGED_SHARE = 8;
    private static final BackgroundWork WAITING = BackgroundWork.of(() -> false, () -> {});

    private final GroupContext group;
    private final GraphFile file;
    private @Nullable Indexes loaded;
    private BackgroundWork next = WAITING;
    /** Identifies the operation on the file whose result is awaited. */
    private long operations;

    private interface Write {
        void run() throws IOException;
    }

    GraphCache(GroupContext group, GraphFile file) {
        this.group = group;
        this.file = file;
    }

    private Indexes indexes() {
        return group.runner.state().indexes();
    }

    /** Identifies a point of the log, also across rewinds. */
    private long steadyMillis() {
        return group.runner.logMillis() + group.runner.state().rewinds().totalMillis();
    }

    private Graphs graphs() {
        return indexes().graphs();
    }

    @Override
    public boolean hasWork() {
        if (!indexes().equals(loaded)) {
            loaded = indexes();
            graphs().hold();
            then(() -> true, this::open);
        }
        return next.hasWork();
    }

    @Override
    public void step() {
        next.step();
    }

    private void then(BooleanSupplier condition, Runnable step) {
        operations++;
        next = BackgroundWork.of(condition, step);
    }

    // -- restoring --------------------------------------------------------------------------------------------------

    /** The log after the snapshot may have most of the vectors. */
    private void open() {
        offLoop(
                file::logMillis,
                millis -> {
                    if (millis == null) {
                        restore(null, 0);
                    } else {
                        then(() -> steadyMillis() >= millis, () -> read(GraphFile.START));
                    }
                },
                () -> restore(null, 0));
    }

    private void read(long position) {
        offLoop(() -> file.read(position), chunk -> restore(chunk, position), () -> restore(null, 0));
    }

    private void restore(byte @Nullable [] chunk, long position) {
        then(() -> chunk == null || indexes().areScanned(), () -> {
            if (!graphs().restore(chunk)) {
                return;
            }
            if (chunk == null) {
                if (graphs().size() > 0) {
                    LOG.info("group {}: restored the graph links of {} vectors", group.name, graphs().size());
                }
                awaitChanges(graphs().changes());
            } else {
                read(GraphFile.after(position, chunk));
            }
        });
    }

    // -- saving -----------------------------------------------------------------------------------------------------

    private void awaitChanges(long saved) {
        long due = saved + Math.max(CHANGES_MIN, graphs().size() / CHANGED_SHARE);
        then(() -> graphs().changes() >= due, this::save);
    }

    private void save() {
        long changes = graphs().changes();
        long millis = steadyMillis();
        Graphs.Copy copy = graphs().copy();
        write(() -> file.begin(millis), () -> append(copy, changes));
    }

    private void append(Graphs.Copy copy, long changes) {
        byte[] chunk = copy.next();
        if (chunk == null) {
            write(file::commit, () -> awaitChanges(changes));
        } else {
            write(() -> file.append(chunk), () -> append(copy, changes));
        }
    }

    private void write(Write write, Runnable onSuccess) {
        offLoop(
                () -> {
                    write.run();
                    return true;
                },
                _ -> onSuccess.run(),
                () -> awaitChanges(graphs().changes()));
    }

    /** Runs an operation in another thread, and continues in a step unless the state has been replaced. */
    private <T> void offLoop(Callable<@Nullable T> operation, Consumer<@Nullable T> onSuccess, Runnable onFailure) {
        next = WAITING;
        long number = ++operations;
        Thread.ofVirtual().name("graph-cache").start(() -> {
            Runnable step;
            try {
                T result = operation.call();
                step = () -> onSuccess.accept(result);
            } catch (Exception e) {
                BackgroundFailures.record("the graph cache of group " + group.name, e);
                step = onFailure;
            }
            resume(number, step);
        });
    }

    private void resume(long number, Runnable step) {
        try {
            group.loop.execute(() -> {
                if (number == operations) {
                    then(() -> true, step);
                    group.background.wake();
                }
            });
        } catch (RejectedExecutionException _) {
            // The node is stopping.
        }
    }
}
