package dev.balsa.proxy.upstream;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.CommitRequest;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.TransactionMessages;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.LongCommands;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.backend.Run;
import dev.balsa.proxy.recovery.SessionRecovery;
import dev.balsa.proxy.task.EventLoopClock;
import dev.balsa.proxy.task.PeriodicTask;
import dev.balsa.proxy.upstream.LinkKey.Lane;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The links of one event loop, and the health checks of their nodes. Owned by the event loop. */
final class LoopLinks {
    private static final int TIMEOUT = 5;
    /** A placeholder spec for every query that the process itself sends to a node. */
    private static final CommandSpec CONTROL = new CommandSpec(
            "control", -1, CommandFlag.READONLY.bit(), 0, 0, 0, List.of(), List.of(), List.of(), CommandSpec.Doc.NONE);

    private final EventLoop loop;
    private final UpstreamSettings settings;
    private final LeaderSource leaders;
    private final PeriodicTask watching;
    private final Map<LinkKey, NodeLink> links = new HashMap<>();
    /** Links that are or were dedicated to a long reply. */
    private final List<NodeLink> ofLongReplies = new ArrayList<>();

    private final Map<String, Long> pinged = new HashMap<>();
    private final Map<String, Long> failing = new HashMap<>();
    private final BlockingLinks blocking;
    private final Upstreams upstreams;
    private final SessionRecovery sessionRecovery;
    /** For each group, the node that receives its writes with sequence numbers. */
    private final Map<Integer, String> writersAt = new HashMap<>();

    private @Nullable NodeLink last;

    LoopLinks(EventLoop loop, UpstreamSettings settings, LeaderSource leaders, Upstreams upstreams) {
        this.loop = loop;
        this.settings = settings;
        this.leaders = leaders;
        this.upstreams = upstreams;
        sessionRecovery = new SessionRecovery(new EventLoopClock(loop), leaders, new RecoveryLinks());
        blocking = new BlockingLinks(loop, settings, leaders, this);
        watching = PeriodicTask.start(loop, settings.pingMillis(), "link health check", this::watch);
    }

    void submit(String address, Request request, Args args, int group) {
        if (request.spec().killsScript()) {
            link(address, 0, request.protocol(), Lane.ADMIN, LinkKey.NO_GROUP).submit(request, args, group, true);
            return;
        }
        boolean ordered = !request.spec().isReadOnly() || request.followsWrite();
        boolean keyless =
                request.spec().firstKey() == 0 && request.spec().keySpecs().isEmpty();
        int numbered = ordered ? sessionGroup(request, group) : LinkKey.NO_GROUP;
        if (numbered != LinkKey.NO_GROUP && mustWait(address, group)) {
            request.notExecuted(new Refusal.NotLeader(""), args);
            return;
        }
        if (request.spec().mayWait(args)) {
            request.waits();
            blocking.submit(address, request, args, group, false);
            return;
        }
        if (LongCommands.isOne(request.spec(), args)) {
            blocking.submit(address, request, args, group, keyless);
            return;
        }
        Lane lane = keyless && servesTransaction(request) ? Lane.TRANSACTIONS : ordered ? Lane.WRITES : Lane.READS;
        link(address, request.database(), request.protocol(), lane, numbered).submit(request, args, group, keyless);
    }

    /** See {@link dev.balsa.proxy.backend.Backend#trySubmit}. */
    boolean trySubmit(String address, Run run, int group) {
        Request first = run.request(0);
        int numbered = sessionGroup(first, group);
        boolean isSettled = numbered == LinkKey.NO_GROUP
                || address.equals(writersAt.get(group))
                        && !leaders.leadsHere(group)
                        && !sessionRecovery.isRunning(group);
        Lane lane = run.isOrdered() ? Lane.WRITES : Lane.READS;
        return isSettled
                && link(address, first.database(), first.protocol(), lane, numbered)
                        .trySubmit(run, group);
    }

    /** Returns the request's group if it needs a link with a session, otherwise {@link LinkKey#NO_GROUP}. */
    int sessionGroup(Request request, int group) {
        // Messages are not logged: session recovery would report one as not executed, and it would be delivered twice.
        if (group < 0
                || request.spec().isReadOnly() && !request.followsWrite()
                || request.spec().has(CommandFlag.PUBSUB)) {
            return LinkKey.NO_GROUP;
        }
        if (!request.spec().has(CommandFlag.NO_MULTI)) {
            return upstreams.resumeMillis() > 0 ? group : LinkKey.NO_GROUP;
        }
        // On a shared link, the reply could queue behind a command that waits for this transaction's locks.
        String name = request.spec().name();
        boolean locks = TransactionMessages.Prepare.isOne(name) || CommitRequest.isOne(name);
        return !servesTransaction(request) && (locks || upstreams.resumeMillis() > 0) ? group : LinkKey.NO_GROUP;
    }

    /** Returns whether a transaction may send the request while it holds locks, apart from a prepare or a commit. */
    private static boolean servesTransaction(Request request) {
        return switch (InternalCommand.named(request.spec().name())) {
            case OWNED_SLOTS, TXN_READ, TXN_RELEASE, TXN_OUTCOME, TXN_FORGET -> true;
            case null, default -> false;
        };
    }

    /** Returns whether writes of the group are in flight to another node, or their outcome is still being recovered. */
    private boolean mustWait(String address, int group) {
        boolean returnedWrites = false;
        if (!address.equals(writersAt.get(group))) {
            writersAt.put(group, address);
            returnedWrites = leave(group, address);
        }
        if (leaders.leadsHere(group)) {
            upstreams.leave(group);
            return true;
        }
        return returnedWrites || sessionRecovery.isRunning(group);
    }

    /**
     * Called when the group has a new leader; stops sending its writes to other nodes.
     *
     * @return whether any were in flight there. Those that were not sent yet have been refused, and need no recovery.
     */
    boolean leave(int group, String leader) {
        boolean inFlight = false;
        for (NodeLink link : all()) {
            if (link.key().group() == group && !link.key().address().equals(leader)) {
                inFlight |= link.hasInFlight();
                link.leave();
            }
        }
        return inFlight;
    }

    SessionRecovery sessionRecovery() {
        return sessionRecovery;
    }

    BlockingLinks blocking() {
        return blocking;
    }

    private List<NodeLink> all() {
        List<NodeLink> all = new ArrayList<>(links.values());
        all.addAll(ofLongReplies);
        all.addAll(blocking.all());
        return all;
    }

    CompletableFuture<byte[]> ask(String address, Args args, int protocol, Lane lane) {
        return ask(address, args, 0, protocol, lane);
    }

    CompletableFuture<byte[]> ask(String address, Args args, int database, int protocol, Lane lane) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        Request call = new InternalRequest(CONTROL, loop, response -> {
                    switch (response) {
                        case Response.Reply(byte[] bytes) -> answer.complete(bytes);
                        case Response.Refused(Refusal why, var _) ->
                            answer.completeExceptionally(new IOException(why.toString()));
                        case Response.Unknown(String reason) -> answer.completeExceptionally(new IOException(reason));
                    }
                })
                .protocol(protocol);
        link(address, database, protocol, lane, LinkKey.NO_GROUP).submit(call, args, -1, false);
        return answer;
    }

    CompletableFuture<byte[]> askNow(String address, Args args) {
        link(address, 0, 2, Lane.CONTROL, LinkKey.NO_GROUP).skipBackoff();
        return ask(address, args, 2, Lane.CONTROL);
    }

    private NodeLink link(String address, int database, int protocol, Lane lane, int group) {
        NodeLink recent = last;
        if (recent != null) {
            LinkKey key = recent.key();
            if (key.lane() == lane
                    && key.database() == database
                    && key.protocol() == protocol
                    && key.group() == group
                    && key.address().equals(address)) {
                return recent;
            }
        }
        LinkKey key = new LinkKey(address, database, protocol, lane, group);
        NodeLink link = links.computeIfAbsent(key, this::connect);
        last = link;
        return link;
    }

    private NodeLink connect(LinkKey key) {
        for (NodeLink link : ofLongReplies) {
            if (link.isFree() && link.key().equals(key)) {
                ofLongReplies.remove(link);
                return link;
            }
        }
        NodeLink link = new NodeLink(key, settings, leaders, loop, sessionRecovery);
        if (key.lane() == Lane.READS) {
            link.successor(this::another);
        }
        return link;
    }

    /** Dedicates a link to a long reply and returns its replacement for all other requests. */
    private NodeLink another(NodeLink taken) {
        LinkKey key = taken.key();
        links.remove(key, taken);
        last = null;
        ofLongReplies.removeIf(NodeLink::isClosed);
        ofLongReplies.add(taken);
        return link(key.address(), key.database(), key.protocol(), key.lane(), key.group());
    }

    /** Pings nodes with outstanding replies, and closes idle links and those to unresponsive nodes. */
    private void watch() {
        long now = System.nanoTime();
        List<String> owing = new ArrayList<>();
        for (NodeLink link : all()) {
            link.noteReplies(now);
            if (link.isIdle(now)) {
                links.remove(link.key(), link);
                ofLongReplies.remove(link);
                blocking.remove(link);
                last = Objects.equals(last, link) ? null : last;
                link.close("idle");
            } else if (link.hasInFlight() && !owing.contains(link.key().address())) {
                owing.add(link.key().address());
            }
            if (link.key().group() != LinkKey.NO_GROUP && link.isLedElsewhere()) {
                link.leave();
            } else if (link.key().lane() == Lane.READS && link.waitsAtFormerLeader()) {
                // A node partitioned from its group answers PING but not the read, which blocks the reads of all
                // groups.
                link.close("a read is waiting on a node that no longer leads its group");
            }
        }
        for (String address : owing) {
            if (!pinged.containsKey(address)) {
                ping(address, now);
            }
        }
    }

    private void ping(String address, long now) {
        pinged.put(address, now);
        CompletableFuture<byte[]> pong = ask(address, Args.of("PING"), 2, Lane.CONTROL);
        var _ = pong.whenComplete((_, failure) -> {
            pinged.remove(address, now);
            if (failure == null) {
                failing.remove(address);
            } else if (now - failing.computeIfAbsent(address, _ -> now) > timeoutNanos()) {
                // A failure may affect only the PING's connection, or date from before the node came back.
                all().stream()
                        .filter(link ->
                                link.key().address().equals(address) && link.isSilentSince(now - timeoutNanos()))
                        .forEach(link -> link.close("PING keeps failing: " + failure.getMessage()));
            }
        });
        var _ = loop.schedule(() -> overdue(address, pong, now), settings.pingTimeoutMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Handles a PING timeout. Closing the node's links makes the outcome of every write in flight there unknown, so
     * that is deferred until another node leads or {@link #TIMEOUT} timeouts have passed: the node or this process may
     * only have stalled briefly.
     */
    private void overdue(String address, CompletableFuture<byte[]> pong, long since) {
        if (pong.isDone()) {
            return;
        }
        boolean elsewhere = false;
        for (NodeLink link : all()) {
            elsewhere |= link.key().address().equals(address) && link.isLedElsewhere();
        }
        if (elsewhere || System.nanoTime() - since > TIMEOUT * timeoutNanos()) {
            closeAll(address, "no answer to PING within " + (System.nanoTime() - since) / 1_000_000 + " ms");
            return;
        }
        for (NodeLink link : all()) {
            if (link.key().address().equals(address)) {
                link.suspectLeaders();
            }
        }
        var _ = loop.schedule(() -> overdue(address, pong, since), settings.pingMillis(), TimeUnit.MILLISECONDS);
    }

    private long timeoutNanos() {
        return TimeUnit.MILLISECONDS.toNanos(settings.pingTimeoutMillis());
    }

    private void closeAll(String address, String reason) {
        for (NodeLink link : all()) {
            if (link.key().address().equals(address)) {
                link.close(reason);
            }
        }
    }

    void closeAll() {
        watching.close();
        sessionRecovery.close();
        for (NodeLink link : all()) {
            link.close("closing");
        }
        links.clear();
        ofLongReplies.clear();
        last = null;
    }

    private final class RecoveryLinks implements SessionRecovery.Links {
        @Override
        public CompletableFuture<byte[]> ask(String address, Args message) {
            return LoopLinks.this.ask(address, message, 2, Lane.RESUMING);
        }

        @Override
        public void countSessions(int group, int more) {
            upstreams.held(group, more);
        }

        @Override
        public long timeoutMillis() {
            return upstreams.resumeMillis();
        }
    }
}
