package dev.balsa.node.psync;

import dev.balsa.node.admin.AdminCall;
import dev.balsa.node.admin.AdminRow;
import dev.balsa.node.backup.Owner;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.AccessCheck;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.FrontendSettings.OutputLimit;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves PSYNC, so that a stock redis-server can replicate from this node and tools can take a full copy. It has no
 * cost while there are no readers. Thread-safe (synchronized).
 */
public final class PsyncServer {
    private static final Logger LOG = LoggerFactory.getLogger(PsyncServer.class);
    private static final AttributeKey<RedisReplicaLink.Greeting> GREETING = AttributeKey.valueOf("balsa-greeting");
    private static final String BY_PROXY =
            "ERR PSYNC is served by nodes, not by a proxy. Replicate from one of the" + " nodes.";
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int ATTEMPTS_PER_WARNING = 600;

    private final ReplicaRegistry groups;
    private final Supplier<Frontend> frontend;
    private final Callable<Owner> owner;
    private final WriteHold hold;
    private final DoubleCollect collect;
    private final ConsistentCuts cuts;
    private final DoubleCollect.Others others;
    private final FullCopy.Place place;
    private final ReplicationBacklog stream;
    private final List<GroupEffects> effects = new ArrayList<>();
    private final List<StreamReader> waiting = new ArrayList<>();
    private final RefusedReplicas refused = new RefusedReplicas();
    private boolean copying;
    private boolean writes;
    private long leftAt = -1;
    private long leftNanos;
    private long ticks;
    private volatile OutputLimit limit = new OutputLimit(0, 0, 0);
    private volatile long timeoutNanos;
    private volatile long pingSeconds;
    private volatile long keptNanos;
    private volatile String dialect = "auto";

    /**
     * @param groups this node's replicas
     * @param others the leaders of the groups, and the means to query them
     * @param history hex digits that change when a recovery from a lost quorum may have replaced log entries
     */
    public PsyncServer(
            ReplicaRegistry groups,
            NodeConfig config,
            Settings settings,
            Supplier<Frontend> frontend,
            DoubleCollect.Others others,
            String history,
            Callable<Owner> owner) {
        this.owner = owner;
        this.stream = new ReplicationBacklog(history);
        this.groups = groups;
        this.frontend = frontend;
        this.others = others;
        hold = new WriteHold(groups);
        collect = new DoubleCollect(hold, others);
        cuts = new ConsistentCuts(stream, effects, collect);
        groups.listen(new ReplicaRegistry.Listener(this::groupAdded, this::groupRemoved));
        place = new FullCopy.Place(config.dir(), config.snapshotBytesPerSecondMax(), config.diskReserveBytes());
        settings.followNumber("repl-backlog-size", stream::keep);
        settings.followNumber("repl-backlog-ttl", seconds -> keptNanos = TimeUnit.SECONDS.toNanos(seconds));
        settings.follow("repl-dialect", this::dialect);
        settings.followNumber("repl-timeout", seconds -> timeoutNanos = TimeUnit.SECONDS.toNanos(seconds));
        settings.followNumber("repl-ping-replica-period", seconds -> pingSeconds = seconds);
        settings.follow("client-output-buffer-limit", value -> {
            limit = replicaLimit(value);
            stream.followers().forEach(follower -> follower.limit(limit));
        });
    }

    /** A replica may lack data that the earlier value has omitted, so it needs a full copy. */
    private void dialect(String value) {
        if (!value.equals(dialect)) {
            dialect = value;
            refused.clear();
            stream.cutRedisFollowers("repl-dialect has changed");
        }
    }

    private static OutputLimit replicaLimit(String classes) {
        String[] words = classes.split(" ", -1);
        for (int i = 0; i + 3 < words.length; i += 4) {
            if (words[i].equals("slave")) {
                return new OutputLimit(
                        Long.parseLong(words[i + 1]), Long.parseLong(words[i + 2]), Integer.parseInt(words[i + 3]));
            }
        }
        return new OutputLimit(0, 0, 0);
    }

    public DoubleCollect doubleCollect() {
        return collect;
    }

    /** Counts the Redis replicas that have their copy, and have responded within that time. */
    public int onlineReplicas(long lagMaxNanos) {
        return (int) stream.followers().stream()
                .filter(reader -> reader.isOnlineReplica(lagMaxNanos))
                .count();
    }

    /** Returns the Redis replicas, as INFO shows them. */
    public List<String> followers() {
        List<StreamReader> all = new ArrayList<>(stream.followers());
        synchronized (this) {
            waiting.stream().filter(follower -> !all.contains(follower)).forEach(all::add);
        }
        return all.stream()
                .map(StreamReader::state)
                .filter(state -> !state.isEmpty())
                .toList();
    }

    /** Returns a line for each Redis replica that is refused because it cannot hold the data. */
    public List<String> refusals() {
        return refused.lines();
    }

    private void groupAdded(Replica group) {
        synchronized (cuts) {
            synchronized (this) {
                if (!effects.isEmpty() && effects.stream().noneMatch(known -> known.id() == group.id())) {
                    GroupEffects added = effectsOf(group);
                    effects.add(added);
                    if (writes) {
                        added.joinStream();
                    }
                }
            }
        }
    }

    /** Removes a group. The stream continues if the group had no slots left. */
    private void groupRemoved(Replica group) {
        synchronized (cuts) {
            synchronized (this) {
                for (GroupEffects gone :
                        effects.stream().filter(one -> one.id() == group.id()).toList()) {
                    effects.remove(gone);
                    gone.end();
                    if (!gone.isFinished()) {
                        stream.restart("a group with data has left this node");
                    }
                }
            }
        }
    }

    private GroupEffects effectsOf(Replica group) {
        return new GroupEffects(group, stream, () -> groups.size() == 1);
    }

    // -- commands -------------------------------------------------------------------------------------------------

    public List<AdminRow> table() {
        return List.of(
                new AdminRow("psync", call -> follow(call, true)),
                new AdminRow("sync", call -> follow(call, false)),
                new AdminRow("replconf", this::greet),
                new AdminRow(InternalCommand.PAUSE_WRITES, hold::hold));
    }

    // REPLCONF option value [option value ...]
    private void greet(AdminCall call) {
        Client client = frontend.get().clients().find(call.request().clientId());
        if (client != null && client.session().isFrontend()) {
            call.reply().error(BY_PROXY);
            return;
        }
        if (client == null || call.args().count() % 2 == 0) {
            call.syntaxError();
            return;
        }
        RedisReplicaLink.Greeting greeting = greeting(client.peer().channel());
        for (int i = 1; i < call.args().count(); i += 2) {
            String value = call.args().text(i + 1);
            switch (call.word(i)) {
                case "listening-port" -> {
                    Long port = call.number(i + 1, "value is not an integer or out of range");
                    if (port == null) {
                        return;
                    }
                    greeting.port = port.intValue();
                }
                // INFO shows it, where a line break or a comma would start another field.
                case "ip-address" -> greeting.host = value.replaceAll("[^\\w.:%\\[\\]-]", "?");
                case "rdb-only" -> greeting.copyOnly = !value.equals("0");
                case "balsa-keeps" -> greeting.keeps = !value.equals("0");
                case "balsa-owner" -> {
                    call.answerFrom(reply -> reply.simple(owner.call().text()));
                    return;
                }
                case "capa" -> greeting.redis8 |= value.equalsIgnoreCase("rdb-channel-repl");
                case "version" -> greeting.version = value;
                case "ack", "getack" -> {
                    // These have no meaning before PSYNC.
                }
                case "rdb-filter-only" -> {
                    if (!value.isEmpty() && !value.equalsIgnoreCase("functions")) {
                        call.reply().error("ERR Unsupported rdb-filter-only option: the only filter is 'functions'");
                        return;
                    }
                    greeting.functionsOnly = !value.isEmpty();
                }
                default -> {
                    call.reply()
                            .error("ERR Unrecognized REPLCONF option: "
                                    + call.args().cText(i));
                    return;
                }
            }
        }
        call.reply().ok();
    }

    private static RedisReplicaLink.Greeting greeting(Channel channel) {
        RedisReplicaLink.Greeting known = channel.attr(GREETING).get();
        if (known == null) {
            known = new RedisReplicaLink.Greeting();
            channel.attr(GREETING).set(known);
        }
        return known;
    }

    // PSYNC replicationid offset, SYNC
    private void follow(AdminCall call, boolean answers) {
        Client client = frontend.get().clients().find(call.request().clientId());
        String refusal = client == null ? "ERR the connection is closed" : refusal(client, call);
        Long offset = answers && refusal == null ? call.number(2, "value is not an integer or out of range") : null;
        if (client == null || refusal != null || answers && offset == null) {
            if (refusal != null) {
                call.reply().error(refusal);
            }
            return;
        }
        String id = answers ? call.args().text(1) : "";
        // Never answered: the command lasts as long as the connection.
        call.later();
        client.outbox().flush();
        Channel channel = client.peer().channel();
        RedisReplicaLink.Greeting greeting = greeting(channel);
        greeting.answers = answers;
        // The stream would not apply to a copy without keys.
        greeting.copyOnly |= greeting.functionsOnly;
        long from = offset == null ? -1 : offset;
        if (greeting.isTool()) {
            attach(channel, ReplicaProfile.TOOL, id, from);
            return;
        }
        var _ = ReplicaProbe.commands(channel, greeting.port)
                .thenAcceptAsync(
                        commands -> attach(channel, ReplicaProfile.of(greeting, commands, dialect), id, from),
                        channel.eventLoop())
                .exceptionally(failure -> {
                    LOG.warn("failed to begin the replication to {}", channel.remoteAddress(), failure);
                    var _ = channel.close();
                    return null;
                });
    }

    private void attach(Channel channel, ReplicaProfile profile, String id, long offset) {
        if (!channel.isActive()) {
            return;
        }
        RedisReplicaLink follower =
                new RedisReplicaLink(channel, stream, greeting(channel), profile, refused, this::left);
        String refusal = refused.attempt(follower.address());
        if (refusal != null) {
            follower.reject(refusal);
            return;
        }
        follower.limit(limit);
        var _ = channel.pipeline().addBefore(channel.pipeline().lastContext().name(), "follower", follower);
        take(follower, refused.contains(follower.address()) ? "?" : id, offset);
    }

    private @Nullable String refusal(Client client, AdminCall call) {
        if (client.session().isFrontend()) {
            return BY_PROXY;
        }
        String missing = Placement.missing(others.leaders().map(), others.self());
        if (!missing.isEmpty()) {
            return "ERR " + missing;
        }
        return AccessCheck.admitReplica(client, call.args());
    }

    // -- readers --------------------------------------------------------------------------------------------------

    private synchronized void take(StreamReader follower, String id, long offset) {
        if (writes && stream.tryResume(follower, id, offset - 1)) {
            follower.resume(id);
            return;
        }
        waiting.add(follower);
        if (!copying) {
            copying = true;
            Thread.ofPlatform().daemon().name("balsa-mirror").start(this::copy);
        }
    }

    private synchronized void left(StreamReader follower) {
        waiting.remove(follower);
        if (stream.followers().contains(follower)) {
            stream.remove(follower);
            if (follower.mayReturn()) {
                leftAt = Math.max(leftAt, follower.position());
                leftNanos = System.nanoTime();
            }
            LOG.info("{} disconnected from the replication stream", follower);
        }
    }

    /**
     * Returns the next waiting readers, which can share a copy, or null if there are none and the copy thread must end.
     */
    private synchronized @Nullable List<StreamReader> next() {
        waiting.removeIf(follower -> !follower.isOpen());
        if (waiting.isEmpty()) {
            copying = false;
            return null;
        }
        if (effects.isEmpty()) {
            for (Replica group : groups) {
                effects.add(effectsOf(group));
            }
        }
        writes = true;
        StreamReader first = waiting.getFirst();
        return waiting.stream()
                .filter(follower -> follower.profile().equals(first.profile())
                        && follower.needsFunctionsOnly() == first.needsFunctionsOnly())
                .toList();
    }

    private void copy() {
        long attempts = 0;
        for (List<StreamReader> those = next(); those != null; those = next()) {
            long began = System.nanoTime();
            try {
                if (!serve(those)) {
                    if (++attempts % ATTEMPTS_PER_WARNING == 0) {
                        LOG.warn(
                                "a full copy for PSYNC or a backup still waits for a script, a snapshot or a slot"
                                        + " migration, after {} attempts",
                                attempts);
                    }
                    LockSupport.parkNanos(AGAIN_NANOS);
                    continue;
                }
            } catch (OmissionException e) {
                those.forEach(follower -> follower.refuse(String.valueOf(e.getMessage()), System.nanoTime() - began));
            } catch (IOException | RuntimeException e) {
                LOG.warn("failed to write a full copy for PSYNC or a backup", e);
                those.forEach(follower -> follower.defer(String.valueOf(e.getMessage())));
            }
            attempts = 0;
            synchronized (this) {
                waiting.removeAll(those);
            }
        }
    }

    /** Returns false if the views cannot be opened now. */
    private boolean serve(List<StreamReader> those) throws IOException {
        List<Replica.View> views = views(those);
        if (views == null) {
            return false;
        }
        String id = stream.id();
        List<StreamReader> copied = new ArrayList<>(those);
        copied.removeIf(StreamReader::takesChanges);
        those.stream().filter(StreamReader::takesChanges).forEach(follower -> follower.resume(id));
        List<StreamReader> still =
                copied.stream().filter(StreamReader::needsSnapshotOnly).toList();
        byte[] changes = {};
        if (!still.isEmpty()) {
            long from = still.getFirst().position();
            long to = cuts.find();
            still.forEach(stream::remove);
            if (to >= 0 && id.equals(stream.id())) {
                changes = stream.copy(from, to);
            } else {
                still.forEach(reader -> reader.defer("no consistent cut across groups: every group needs a leader,"
                        + " and every node must run this release"));
                copied.removeAll(still);
            }
        }
        if (copied.isEmpty()) {
            views.forEach(Replica.View::close);
            return true;
        }
        FullCopy copy = copied.getFirst().needsFunctionsOnly()
                ? FullCopy.writeFunctions(views, place, copied.size())
                : FullCopy.write(views, changes, place, copied);
        copied.forEach(follower -> follower.begin(copy, id));
        return true;
    }

    /** Returns a view of each group, all at the same stream offset, or null if that is not possible now. */
    private @Nullable List<Replica.View> views(List<StreamReader> those) {
        synchronized (cuts) {
            return viewsOf(those);
        }
    }

    private @Nullable List<Replica.View> viewsOf(List<StreamReader> those) {
        int generation = stream.generation();
        List<Replica.View> views = new ArrayList<>();
        boolean good = false;
        try {
            TreeMap<Integer, byte[]> slots = new TreeMap<>();
            for (GroupEffects group : effects) {
                views.add(group.view().join());
                slots.put(group.id(), views.getLast().state().section(SlotStates.FIELD));
            }
            // Otherwise a migrating key could be in two views, or in none.
            good = !views.isEmpty() && SlotStates.fit(slots) && stream.release(those, generation) >= 0;
        } catch (CompletionException busy) {
            LOG.debug("cannot open a view for a full copy, will retry: {}", busy.getMessage());
        }
        if (!good) {
            stream.release();
            views.forEach(Replica.View::close);
            return null;
        }
        return views;
    }

    /** Called every second. */
    public void tick() {
        if (!isWanted()) {
            return;
        }
        ticks++;
        stream.tick();
        if (ticks % pingSeconds == 0 && !stream.followers().isEmpty()) {
            RespWriter ping = new RespWriter(32);
            ping.array(1);
            ping.bulk("PING");
            stream.append(this, ping, 0);
        }
        stream.followers().forEach(follower -> follower.tick(timeoutNanos));
        if (stream.followers().stream().anyMatch(StreamReader::takesChanges)) {
            cuts.tick();
        }
        synchronized (this) {
            waiting.stream()
                    .filter(follower -> !stream.followers().contains(follower))
                    .forEach(follower -> follower.tick(timeoutNanos));
        }
    }

    /** Returns whether the stream is needed. Stops it if it has no reader and no former reader could resume. */
    private synchronized boolean isWanted() {
        if (!writes || copying || !stream.followers().isEmpty()) {
            return writes;
        }
        boolean kept =
                leftAt >= 0 && stream.has(leftAt) && (keptNanos == 0 || System.nanoTime() - leftNanos < keptNanos);
        if (!kept) {
            writes = false;
            leftAt = -1;
            effects.forEach(GroupEffects::end);
            stream.restart("no readers are left");
        }
        return writes;
    }
}
