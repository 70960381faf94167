package dev.balsa.node.changefeed;

import dev.balsa.node.replica.ApplyListeners;
import dev.balsa.node.replica.Replica;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.ReadQuorum;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.StreamRead;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A group's backend, extended with its change feed. Thread-safe. */
final class FeedBackend implements Backend {
    static final String NAME = StreamRead.FEED;
    private static final String XREAD = "xread";
    private static final int LOOK_MILLIS = 10;

    private final Replica group;
    private final ApplyListeners applyListeners;
    private final GroupFeed feed;
    private final List<FeedRead> waiting = new ArrayList<>();
    private boolean looks;
    private volatile long bytesMax;
    private volatile boolean open;

    FeedBackend(Replica group) {
        this.group = group;
        this.applyListeners = group.listeners();
        feed = new GroupFeed(group, this::serveSoon);
    }

    int group() {
        return group.id();
    }

    /** Returns the ID after which all changes follow that are not yet committed. */
    String end() {
        return (group.raft().status().committedIndex() + 1) + "-0";
    }

    /** Returns the key of the feed, which hashes to one of the group's slots; empty if the group has none. */
    String key() {
        BitSet held = group.heldSlots();
        if (held.isEmpty()) {
            return "";
        }
        for (int i = 0; ; i++) {
            byte[] tag = Integer.toString(i).getBytes(StandardCharsets.US_ASCII);
            int slot = Slots.slot(tag, 0, tag.length);
            if (held.get(slot)) {
                return NAME + "{" + i + "}";
            }
        }
    }

    /** Sets the retention in bytes; 0 disables the feed. If the feed cannot start now, {@link #reconcile} retries. */
    void keep(long most) {
        bytesMax = most;
        reconcile();
    }

    /** Starts or stops the feed as needed. Called every second. */
    void reconcile() {
        long most = bytesMax;
        if (most == 0 && !open) {
            return;
        }
        if (most == 0 || open) {
            group.loop().execute(() -> {
                feed.keep(most, false);
                if (most == 0 && open) {
                    open = false;
                    applyListeners.remove(feed);
                }
            });
            return;
        }
        // A view is used because it is opened only between two entries.
        var _ = group.view(() -> {
            if (!open && bytesMax > 0) {
                feed.keep(most, true);
                applyListeners.add(feed);
                open = true;
            }
        }).whenComplete((view, failure) -> {
            if (failure == null) {
                view.close();
            }
        });
    }

    @Override
    public void submit(Request request, Args args) {
        if (open && request.spec().name().equals(XREAD) && FeedRead.isOne(args)) {
            Args own = args.copy();
            if (group.loop().inEventLoop()) {
                read(request, own);
            } else {
                group.loop().execute(() -> read(request, own));
            }
        } else {
            group.backend().submit(request, args);
        }
    }

    private void read(Request request, Args args) {
        if (!group.backend().leads() && !request.followerMayServe()) {
            // The group refuses the request and names the leader.
            group.backend().submit(request, args);
            return;
        }
        FeedRead read = FeedRead.of(request, args, feed);
        if (read == null || read.answer(feed)) {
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

    private void end(FeedRead read, Request.@Nullable Unblock how) {
        if (waiting.remove(read)) {
            read.end(how == Request.Unblock.ERROR);
        }
    }

    /** Serves blocked reads after a short delay, so that one reply covers several entries. */
    private void serveSoon() {
        if (!waiting.isEmpty() && !looks) {
            looks = true;
            var _ = group.loop().schedule(() -> {
                looks = false;
                waiting.removeIf(read -> read.answer(feed));
            }, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public boolean isBusy() {
        return group.backend().isBusy();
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
        if (open && request.spec().name().equals(XREAD)) {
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
