package dev.balsa.node.changefeed;

import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.ReadQuorum;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A group's backend, extended with its change feed. Thread-safe. */
final class FeedBackend implements Backend {
    static final String DISABLED = "ERR change feeds are disabled: set feed-max-bytes on all nodes";

    private static final String XREAD = "xread";
    private static final int SERVE_MILLIS = 10;

    private final Replica group;
    private final FeedLog log = new FeedLog();
    private final FeedRecorder recorder;
    private final List<FeedRead> waiting = new ArrayList<>();
    private boolean serveScheduled;
    private boolean recording;
    private boolean closed;
    private volatile long bytesMax;

    FeedBackend(Replica group) {
        this.group = group;
        recorder =
                new FeedRecorder(group::state, group::appliedIndex, group.spec().slotSet(), log, this::serveSoon);
    }

    /** Sets the retention in bytes; 0 disables the feed. The change takes effect before the next queued entry. */
    void keep(long most) {
        if (most == 0 && bytesMax == 0) {
            return;
        }
        bytesMax = most;
        var _ = group.between(_ -> {
            log.keep(most);
            if (most > 0 && !recording) {
                recorder.start();
                group.listeners().add(recorder);
            } else if (most == 0) {
                group.listeners().remove(recorder);
                log.restart(group.appliedIndex());
            }
            recording = most > 0;
            serveSoon();
            return recording;
        });
    }

    /** Ends the blocked reads that were unblocked or whose group has lost its leader. Called every second. */
    void reconcile() {
        if (bytesMax > 0) {
            group.loop().execute(this::serveSoon);
        }
    }

    /** @param linearizable whether the status must include all committed entries, which needs a quorum */
    CompletableFuture<FeedStatus> status(boolean linearizable) {
        Function<ReplicaState, FeedStatus> read = state -> {
            if (!recording) {
                throw new IllegalStateException("the feed of group " + group.id() + " has not started");
            }
            return FeedStatus.of(group.id(), recorder.slots(), state.slots(), log);
        };
        return linearizable ? group.newest(read) : group.between(read);
    }

    /** Returns the ID after which all changes follow that are not yet committed. */
    String end() {
        return (group.raft().status().committedIndex() + 1) + "-0";
    }

    /** Stops the feed of a replica that is about to be closed, and returns what it has retained. */
    CompletableFuture<RemovedFeed> close() {
        return group.between(state -> {
            closed = true;
            group.listeners().remove(recorder);
            waiting.removeIf(this::tryServe);
            return new RemovedFeed(
                    group.loop(),
                    log,
                    FeedStatus.of(group.id(), recorder.slots(), state.slots(), log),
                    System.nanoTime());
        });
    }

    @Override
    public void submit(Request request, Args args) {
        if (bytesMax == 0 || !request.spec().name().equals(XREAD) || !FeedRead.isOne(args)) {
            group.backend().submit(request, args);
            return;
        }
        Args own = args.copy();
        group.loop().execute(() -> {
            if (group.backend().leads() || request.followerMayServe()) {
                begin(request, own);
            } else {
                // The group refuses the request and names the leader.
                group.backend().submit(request, own);
            }
        });
    }

    @Override
    public boolean trySubmit(Run run) {
        return group.backend().trySubmit(run);
    }

    /** Serves an XREAD of the group key from this replica, which need not be the leader. */
    void read(Request request, Args args) {
        group.loop().execute(() -> begin(request, args));
    }

    private void begin(Request request, Args args) {
        FeedRead read = FeedRead.of(request, args, log);
        if (read == null || tryServe(read)) {
            return;
        }
        waiting.add(read);
        request.waits();
        if (read.blockMillis() > 0) {
            var _ = group.loop().schedule(() -> end(read, null), read.blockMillis(), TimeUnit.MILLISECONDS);
        }
        if (request.unblocked() != null) {
            end(read, request.unblocked());
        }
    }

    /** Replies, unless the read must block. */
    private boolean tryServe(FeedRead read) {
        String refusal = refusal(read);
        if (!refusal.isEmpty()) {
            read.fail(refusal);
        } else if (read.tryAnswer(log)) {
            return true;
        } else if (read.isByGroup()
                && !group.isLeader()
                && group.raft().leadership().leader() == null) {
            // An empty reply would hide that this replica may be cut off from the changes.
            read.fail("TRYAGAIN this node knows no leader of group " + group.id());
        } else if (read.blockMillis() < 0 || read.request().unblocked() != null) {
            read.end(read.request().unblocked() == Request.Unblock.ERROR);
        } else {
            return false;
        }
        return true;
    }

    private String refusal(FeedRead read) {
        if (!recording) {
            return bytesMax == 0 ? DISABLED : "TRYAGAIN the feed of group " + group.id() + " has not started";
        }
        if (!read.isByGroup()
                && !FeedKeys.isCurrent(
                        read.key(),
                        recorder.slots(),
                        group.id(),
                        group.state().slots().handovers())) {
            return ErrorCode.FEED_MOVED.line("between groups, so this key no longer identifies a feed. Use the keys of"
                    + " BALSA FEEDS GROUPS, which follow migrations, or copy the data again and use those of BALSA"
                    + " FEEDS");
        }
        return closed ? "TRYAGAIN this node has closed its replica of group " + group.id() : "";
    }

    private void end(FeedRead read, Request.@Nullable Unblock how) {
        if (waiting.removeIf(other -> isSame(other, read))) {
            read.end(how == Request.Unblock.ERROR);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A later read can be equal to an earlier one.
    private static boolean isSame(FeedRead one, FeedRead other) {
        return one == other;
    }

    /** Serves blocked reads after a short delay, so that one reply covers several entries. */
    private void serveSoon() {
        if (!waiting.isEmpty() && !serveScheduled) {
            serveScheduled = true;
            var _ = group.loop()
                    .schedule(
                            () -> {
                                serveScheduled = false;
                                waiting.removeIf(this::tryServe);
                            },
                            SERVE_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public boolean isBusy() {
        return group.backend().isBusy();
    }

    @Override
    public boolean isBusyAlone() {
        return group.backend().isBusyAlone();
    }

    @Override
    public boolean lacksLeader() {
        return group.backend().lacksLeader();
    }

    @Override
    public boolean isFull() {
        return group.backend().isFull();
    }

    @Override
    public ReadQuorum readQuorum() {
        return group.backend().readQuorum();
    }

    @Override
    public boolean unblock(Request request) {
        if (bytesMax > 0 && request.spec().name().equals(XREAD)) {
            group.loop().execute(() -> {
                for (FeedRead read : List.copyOf(waiting)) {
                    if (read.request().equals(request)) {
                        end(read, request.unblocked());
                    }
                }
            });
        }
        return group.backend().unblock(request);
    }
}
