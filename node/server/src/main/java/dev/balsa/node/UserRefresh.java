package dev.balsa.node;

import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.Scheduler;
import dev.balsa.node.state.metadata.SharedUsers;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.task.BackgroundFailures;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the users from other nodes, because the local replica may be empty or far behind. A starting node confirms
 * them with a linearizable read and merges its configuration into them. Afterwards it polls the leader of the metadata
 * group. Thread-safe.
 */
final class UserRefresh implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UserRefresh.class);
    private static final long TIMEOUT_MILLIS = 2_000;
    private static final long RETRY_MILLIS = 20;
    /** An election causes some failures. */
    private static final long FAILURES_PER_REPORT = 500;

    private final Users users;
    private final MetadataStore metadata;
    private final BiFunction<String, Args, CompletableFuture<byte[]>> ask;
    private final ConfiguredUserMerge merge;
    private final Runnable beforeConfirmation;
    /** The users from this node's configuration and data directory. */
    private final Definition own;

    private volatile boolean hasCommitted;
    private volatile boolean closed;

    /**
     * @param ask sends a command to a cluster address
     * @param beforeConfirmation called before the waiting connections proceed
     */
    UserRefresh(
            Users users,
            MetadataStore metadata,
            BiFunction<String, Args, CompletableFuture<byte[]>> ask,
            ConfiguredUserMerge merge,
            Runnable beforeConfirmation) {
        this.users = users;
        this.metadata = metadata;
        this.ask = ask;
        this.merge = merge;
        this.beforeConfirmation = beforeConfirmation;
        this.own = users.definition();
    }

    /** Must be called before the ports open, with the cluster addresses of the other nodes. */
    void start(List<String> peers) {
        users.enter(Users.State.UNKNOWN);
        CompletableFuture<?>[] answers = peers.stream()
                .map(peer -> fetch(peer, InternalCommand.USERS.args(), this::assume))
                .toArray(CompletableFuture<?>[]::new);
        // A standalone server needs no quorum, so it need not accept a password that it is about to replace.
        if (!peers.isEmpty() || users.version() == 0 || !users.configured().isEdited()) {
            var _ = CompletableFuture.allOf(answers).whenComplete((_, _) -> admitProvisionally());
        }
        // The leader answers while a snapshot is still on its way, and the local replica answers without a link.
        confirmWith(() -> metadata.cluster()
                .send(metadata.replica().id(), InternalCommand.GET_USERS.words())
                .thenApply(reply -> Definition.of(((RespReply.Array) reply).items())));
        confirmWith(() ->
                metadata.replica().newest(state -> definition(state.cluster().users())));
    }

    private CompletableFuture<?> fetch(String address, Args query, Consumer<Definition> then) {
        return ask.apply(address, query)
                .thenAccept(reply -> {
                    if (RespReply.parse(reply) instanceof RespReply.Array(List<RespReply> items) && items.size() > 1) {
                        then.accept(Definition.of(items));
                    }
                })
                .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized void assume(Definition ofPeer) {
        if (!hasCommitted) {
            users.take(ofPeer);
        }
    }

    private synchronized void admitProvisionally() {
        if (!users.areConfirmed()) {
            users.enter(Users.State.PROVISIONAL);
        }
    }

    private void confirmWith(Supplier<CompletableFuture<Definition>> read) {
        Scheduler scheduler = metadata.cluster().scheduler();
        var _ = scheduler.start(() -> {
            while (!closed && !hasCommitted) {
                try {
                    // An answer also counts after the timeout.
                    scheduler.await(read.get().thenAccept(this::adopt), TIMEOUT_MILLIS);
                } catch (IOException | RuntimeException e) {
                    LOG.trace("cannot confirm the ACL users yet: {}", e.getMessage());
                    scheduler.sleep(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
                }
            }
        });
    }

    private synchronized void adopt(Definition committed) {
        if (hasCommitted) {
            return;
        }
        hasCommitted = true;
        // A peer may have reported changes that a recovery has dropped.
        if (users.version() > own.version()) {
            users.revertTo(committed.version() > own.version() ? committed : own);
        }
        users.take(committed);
        users.take(definition(metadata.cached().users()));
        var _ = metadata.cluster().scheduler().start(this::mergeAndConfirm);
    }

    private void mergeAndConfirm() throws InterruptedException {
        for (long failures = 1; !closed; failures++) {
            try {
                merge.run();
                confirm();
                return;
            } catch (IOException | RuntimeException e) {
                if (failures % FAILURES_PER_REPORT == 0) {
                    BackgroundFailures.record("applying the configured ACL users", e);
                }
                metadata.cluster().scheduler().sleep(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
            }
        }
    }

    private synchronized void confirm() {
        beforeConfirmation.run();
        users.enter(Users.State.CONFIRMED);
    }

    /** Asks the leader for changes that the local replica has not applied yet. */
    void poll() {
        ClusterMap.Node leader =
                metadata.cluster().leaders().leader(metadata.replica().id());
        if (leader != null && leader.clusterPort() != 0 && !metadata.isLeader() && users.areConfirmed()) {
            var _ = fetch(leader.clusterAddress(), InternalCommand.USERS.args(users.version()), users::take);
        }
    }

    private static Definition definition(SharedUsers shared) {
        return new Definition(shared.version(), shared.rules());
    }

    @Override
    public void close() {
        closed = true;
    }
}
