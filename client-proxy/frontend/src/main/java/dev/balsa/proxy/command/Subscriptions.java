package dev.balsa.proxy.command;

import dev.balsa.proto.acl.DatabaseAccess;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Requests;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.proxy.pubsub.ChannelKind;
import dev.balsa.proxy.pubsub.ChannelName;
import dev.balsa.proxy.pubsub.Channels;
import dev.balsa.proxy.pubsub.Message;
import dev.balsa.proxy.pubsub.Peer;
import dev.balsa.proxy.pubsub.PeerProtocol;
import dev.balsa.proxy.pubsub.Publication;
import dev.balsa.proxy.pubsub.Subscriber;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A connection's subscriptions and its Pub/Sub commands. Owned by the connection's event loop. */
public final class Subscriptions implements Subscriber {
    private final Client client;
    private final Requests requests;
    private final Channels channels;
    private final Map<ChannelKind, Set<ChannelName>> names = new EnumMap<>(ChannelKind.class);
    private int channelCount;
    private int patternCount;
    private int shardCount;
    /** Set by the first subscription and valid for all. */
    private boolean frontend;
    /** Not null if the connection is the link of another process. */
    private @Nullable Peer peer;

    /** Whether a script that may have published has run since the last message. */
    private boolean followsScript;

    /** Completes when the last message that had to wait for those of scripts has been sent. */
    private CompletableFuture<?> lastDelayed = CompletableFuture.completedFuture(true);

    public Subscriptions(Client client, Requests requests) {
        this.client = client;
        this.requests = requests;
        this.channels = client.frontend().channels();
    }

    /** True if there is any subscription, which restricts a RESP2 client to a few commands. */
    boolean any() {
        return total() > 0;
    }

    /** Returns whether the user has lost the permission for any current subscription. */
    public boolean loseRight(User before, User now) {
        boolean lost = false;
        for (Map.Entry<ChannelKind, Set<ChannelName>> kind : names.entrySet()) {
            boolean pattern = kind.getKey() == ChannelKind.PATTERN;
            for (ChannelName name : kind.getValue()) {
                lost |= before.allowsChannel(name.bytes(), pattern) && !now.allowsChannel(name.bytes(), pattern);
            }
        }
        return lost;
    }

    /** The number of subscriptions of one kind. Other threads may read a stale value. */
    public int count(ChannelKind kind) {
        return switch (kind) {
            case CHANNEL -> channelCount;
            case PATTERN -> patternCount;
            case SHARD -> shardCount;
        };
    }

    /** Returns false if the command must wait for earlier requests; it is decoded again later. */
    public boolean execute(CommandEntry entry, Args args) {
        return switch (entry.name()) {
            case "subscribe" -> subscribe(ChannelKind.CHANNEL, entry, args);
            case "psubscribe" -> subscribe(ChannelKind.PATTERN, entry, args);
            case "ssubscribe" -> subscribe(ChannelKind.SHARD, entry, args);
            case "unsubscribe" -> unsubscribe(ChannelKind.CHANNEL, entry, args);
            case "punsubscribe" -> unsubscribe(ChannelKind.PATTERN, entry, args);
            case "sunsubscribe" -> unsubscribe(ChannelKind.SHARD, entry, args);
            case "publish" -> publish(ChannelKind.CHANNEL, entry, args);
            case "spublish" -> publish(ChannelKind.SHARD, entry, args);
            default -> InternalCommand.PEER.is(entry.name()) ? peer(entry, args) : report(entry, args);
        };
    }

    private boolean report(CommandEntry entry, Args args) {
        if (!client.frontend().publishesElsewhere()) {
            boolean whole =
                    client.session().mode() == Mode.PLAIN || client.session().isFrontend();
            requests.answer(entry, reply -> new PubSubStats(client.frontend().broker(), whole).run(entry, args, reply));
        } else if (client.outbox().unanswered() > 0 && !requests.isWithin()) {
            return false;
        } else {
            // Every node knows the subscriptions of all processes.
            client.frontend().admin().submit(requests.alone(entry), args);
        }
        return true;
    }

    // -- links of other processes -------------------------------------------------------------------------------

    /** Returns whether the connection carries the {@link PeerProtocol}. */
    public boolean isPeer() {
        return peer != null;
    }

    private boolean peer(CommandEntry entry, Args args) {
        if (peer == null && client.session().isFrontend()) {
            peer = client.frontend().broker().accept(new PeerLink(client));
            client.session().listens(peer != null);
        }
        if (peer == null || !peer.execute(args)) {
            requests.answer(entry, reply -> reply.error("ERR BALSA PEER is only for nodes and proxies"));
        }
        return true;
    }

    private record PeerLink(Client client) implements Peer.Link {
        @Override
        public EventLoop loop() {
            return client.loop().loop();
        }

        @Override
        public void push(byte[] bytes, int offset, int length) {
            client.outbox().push(bytes, offset, length);
            client.outbox().flush();
        }

        @Override
        public void close() {
            client.closeWhenAnswered();
        }
    }

    // -- subscribing --------------------------------------------------------------------------------------------

    private boolean subscribe(ChannelKind kind, CommandEntry entry, Args args) {
        // The first message must not overtake the replies to earlier requests.
        if (client.outbox().unanswered() > 0 && !requests.isWithin()) {
            return false;
        }
        String refusal = kind == ChannelKind.SHARD ? elsewhere(args, args.count() - 1) : "";
        List<ChannelName> asked = new ArrayList<>();
        for (int i = 1; i < args.count(); i++) {
            asked.add(ChannelName.of(args, i));
        }
        Set<ChannelName> fresh = new LinkedHashSet<>(asked);
        fresh.removeAll(names.getOrDefault(kind, Set.of()));
        int max = client.frontend().settings().subscriptionsMax();
        if (refusal.isEmpty() && !client.session().isFrontend() && total() + fresh.size() > max) {
            refusal = "ERR a client may have at most " + max + " subscriptions (client-subscriptions-max)";
        } else if (refusal.isEmpty() && !client.session().isFrontend()) {
            refusal = channels.refusal(fresh);
        }
        if (!refusal.isEmpty()) {
            String line = refusal;
            requests.answer(entry, reply -> reply.error(line));
            return true;
        }
        if (!any()) {
            frontend = client.session().isFrontend();
        }
        fresh.forEach(name -> channels.want(kind, name, frontend));
        Pending pending = requests.alone(entry);
        whenKnown(!fresh.isEmpty(), () -> complete(kind, asked, fresh, pending));
        return true;
    }

    /** Runs {@code then} once the other nodes know the changed subscriptions, so that their counts include them. */
    private void whenKnown(boolean changed, Runnable then) {
        if (changed && !frontend && channels.source().hasNodes()) {
            channels.source().whenEstablished(() -> client.loop().loop().execute(then));
        } else {
            then.run();
        }
    }

    /** Called when all reachable nodes know of the subscription; starts the delivery of messages. */
    private void complete(ChannelKind kind, List<ChannelName> asked, Set<ChannelName> fresh, Pending pending) {
        RespWriter reply = client.loop().writer(client.session().protocol());
        if (client.closed()) {
            fresh.forEach(name -> channels.unwant(kind, name, frontend));
        } else {
            Set<ChannelName> mine = names.computeIfAbsent(kind, _ -> new LinkedHashSet<>());
            for (ChannelName name : asked) {
                if (mine.add(name)) {
                    channels.add(client.loop().loop(), kind, name, this);
                    counted(kind, 1);
                }
                confirmed(kind, kind.subscribe(), name.bytes(), reply);
            }
        }
        pending.reply(reply.array(), 0, reply.length());
    }

    private void confirmed(ChannelKind kind, String word, byte[] name, RespWriter reply) {
        reply.push(3);
        reply.bulk(word);
        reply.bulk(name);
        reply.integer(shownCount(kind));
    }

    private int shownCount(ChannelKind kind) {
        return kind == ChannelKind.SHARD ? shardCount : channelCount + patternCount;
    }

    private boolean unsubscribe(ChannelKind kind, CommandEntry entry, Args args) {
        if (client.outbox().unanswered() > 0 && !requests.isWithin()) {
            return false;
        }
        List<ChannelName> asked = new ArrayList<>();
        for (int i = 1; i < args.count(); i++) {
            asked.add(ChannelName.of(args, i));
        }
        if (asked.isEmpty()) {
            asked.addAll(names.getOrDefault(kind, Set.of()));
        }
        Pending pending = requests.alone(entry);
        RespWriter reply = client.loop().writer(client.session().protocol());
        int before = total();
        for (ChannelName name : asked) {
            remove(kind, name);
            confirmed(kind, kind.unsubscribe(), name.bytes(), reply);
        }
        if (asked.isEmpty()) {
            reply.push(3);
            reply.bulk(kind.unsubscribe());
            reply.nil();
            reply.integer(shownCount(kind));
        }
        byte[] bytes = reply.copy();
        whenKnown(total() < before, () -> pending.reply(bytes, 0, bytes.length));
        return true;
    }

    private void remove(ChannelKind kind, ChannelName name) {
        Set<ChannelName> mine = names.get(kind);
        if (mine != null && mine.remove(name)) {
            leave(kind, name);
        }
    }

    private void leave(ChannelKind kind, ChannelName name) {
        counted(kind, -1);
        channels.remove(client.loop().loop(), kind, name, this);
        channels.unwant(kind, name, frontend);
    }

    private void counted(ChannelKind kind, int change) {
        switch (kind) {
            case CHANNEL -> channelCount += change;
            case PATTERN -> patternCount += change;
            case SHARD -> shardCount += change;
        }
        client.session().listens(any());
    }

    private int total() {
        return channelCount + patternCount + shardCount;
    }

    /** Removes all subscriptions, on RESET or when the connection closes. */
    public void end() {
        names.forEach((kind, mine) -> mine.forEach(name -> leave(kind, name)));
        names.clear();
        if (peer != null) {
            peer.disconnected();
            peer = null;
        }
    }

    // -- messages -----------------------------------------------------------------------------------------------

    @Override
    public void deliver(Message message) {
        if (DatabaseAccess.allowsMessage(client.session().account().user(), message.channel())) {
            client.outbox().pushInTurn(message.bytes(client.session().protocol()));
        }
    }

    @Override
    public void disconnect() {
        // No later message may follow the gap.
        end();
        if (client.waiting() == null) {
            client.closeWhenAnswered();
        } else {
            client.kill();
        }
    }

    @Override
    public boolean isFrontend() {
        return frontend;
    }

    private boolean publish(ChannelKind kind, CommandEntry entry, Args args) {
        // Wait for earlier writes, so that a subscriber can read the change it is notified of. A frontend has already
        // waited on behalf of its client.
        boolean waits = !client.session().isFrontend() && !client.outbox().onlyMessagesAwaited();
        if (waits && !requests.isWithin()) {
            return false;
        }
        boolean relayed = client.frontend().publishesElsewhere();
        if (relayed && !channels.source().relays()) {
            return publishElsewhere(kind, entry, args);
        }
        String refusal = kind == ChannelKind.SHARD ? elsewhere(args, 1) : "";
        if (!refusal.isEmpty()) {
            requests.answer(entry, reply -> reply.error(refusal));
            return true;
        }
        if (!relayed && client.frontend().broker().trySkip()) {
            requests.answer(entry, reply -> reply.integer(0));
            return true;
        }
        Publication message = new Publication(kind, ChannelName.of(args, 1), args.copy(2));
        Pending pending = requests.later(entry);
        if (followsScript) {
            followsScript = false;
            lastDelayed = CompletableFuture.allOf(lastDelayed, scriptMessagesDelivered());
        }
        if (lastDelayed.isDone()) {
            send(message, pending, relayed);
        } else {
            lastDelayed = lastDelayed.thenRunAsync(
                    () -> send(message, pending, relayed), client.loop().loop());
        }
        return true;
    }

    /** Called for a script that may write, whose messages must precede the next PUBLISH of this connection. */
    public void scriptSent() {
        followsScript = !client.session().isFrontend();
    }

    /** The messages of scripts are sent by the leaders of their groups, and thus on other links than those of PUBLISH. */
    private CompletableFuture<?> scriptMessagesDelivered() {
        return CompletableFuture.allOf(
                client.frontend().broker().groupMessagesDelivered(),
                client.frontend().askOthers(2, RequestBytes.words(Broker.DELIVER_QUERY), true));
    }

    private void send(Publication message, Pending pending, boolean relayed) {
        if (relayed) {
            channels.source().relay(message, pending);
        } else {
            client.frontend().broker().publish(message, receivers -> {
                byte[] reply = ReplyBytes.integer(receivers);
                pending.reply(reply, 0, reply.length);
            });
        }
    }

    /** Publishes through a group's leader, as the nodes of an older release expect. */
    private boolean publishElsewhere(ChannelKind kind, CommandEntry entry, Args args) {
        SlotMap slots = client.frontend().view().slots();
        int slot = kind == ChannelKind.SHARD ? Slots.slot(args, 1) : SlotMap.NONE;
        int group = slot != SlotMap.NONE
                ? slots.groupOf(slot)
                : slots.count() == 0 ? SlotMap.NONE : slots.group((int) (client.id() % slots.count()));
        return requests.toGroup(entry, args, group, slot, client.outbox());
    }

    /** Returns the error if the shard channels span slots or are not served by this node; otherwise an empty string. */
    private String elsewhere(Args args, int count) {
        if (client.session().mode() == Mode.PLAIN || client.session().isFrontend()) {
            return "";
        }
        int slot = Slots.slot(args, 1);
        for (int i = 2; i <= count; i++) {
            if (Slots.slot(args, i) != slot) {
                return Router.CROSSSLOT;
            }
        }
        int group = client.frontend().view().slots().groupOf(slot);
        if (group != SlotMap.NONE && client.frontend().view().leadsHere(group)) {
            return "";
        }
        String leader = group == SlotMap.NONE ? "" : client.frontend().view().leaderAddress(group);
        return leader.isEmpty() ? SlotMap.NOT_SERVED : "MOVED " + slot + " " + leader;
    }
}
