package dev.balsa.proxy.server;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.command.AllClients;
import dev.balsa.proxy.command.Invalidation;
import dev.balsa.proxy.command.SessionCommands;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.ClientIdentity;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.Monitors;
import dev.balsa.proxy.frontend.Sentinel;
import dev.balsa.proxy.frontend.UserReads;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.proxy.pubsub.ChannelKind;
import dev.balsa.proxy.pubsub.Publication;
import dev.balsa.proxy.route.NodeReplies;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The administration backend for non-cluster clients, to which every node and proxy must look like the same healthy
 * primary. It passes commands to the backend of the process, and merges the replies of the other processes where one
 * alone would differ. It also answers their queries. Thread-safe.
 */
public final class OneServer implements Backend {
    /** The field in which a node's INFO names the value of {@code cluster_enabled} for non-cluster clients. */
    public static final String PORT_CLUSTER_ENABLED = "balsa_port_cluster_enabled";
    /** Redis' error for FAILOVER on a node that leads no group. */
    public static final String NOT_A_PRIMARY = "ERR FAILOVER is not valid when server is a replica.";

    /** The query for a process's {@link ClusterInfo#share}. */
    private static final String SHARE = "INFO";

    private static final byte[] NOTHING = {};

    private final Frontend frontend;
    private final ClusterInfo info;
    private final Supplier<String> groupsShare;

    private OneServer(Frontend frontend, Supplier<String> groupsShare) {
        this.frontend = frontend;
        this.info = new ClusterInfo(frontend);
        this.groupsShare = groupsShare;
    }

    /** @param groupsShare returns an INFO text with the figures of the groups, which are summed over all processes */
    public static void install(Frontend frontend, Supplier<String> groupsShare) {
        OneServer server = new OneServer(frontend, groupsShare);
        frontend.plainAdmin(server);
        frontend.broker().queries().answerWith(server::answer);
        frontend.sentinel().listen(server::switched);
    }

    @Override
    public void submit(Request request, Args args) {
        String name = request.spec().name();
        Client client = frontend.clients().find(request.clientId());
        if (client != null
                && name.equals("config|get")
                && (args.is(2, "SLAVE-READ-ONLY") || args.is(2, "REPLICA-READ-ONLY"))) {
            client.session().probesReplicaMode();
        }
        if (client != null && name.equals("sentinel")) {
            sentinel(client, request, RequestBytes.copy(args));
        } else if (!frontend.isClustered()) {
            frontend.admin().submit(request, args);
        } else if (client != null
                && name.startsWith("cluster|")
                && client.session().detectsClusters()) {
            reply(request, ReplyBytes.error(SessionCommands.NO_CLUSTER));
        } else {
            submitInCluster(name, request, args);
        }
    }

    private void submitInCluster(String name, Request request, Args given) {
        Function<Args, CompletableFuture<byte[]>> handler = switch (name) {
            case "info" -> args -> local(request, args).thenCompose(own -> info(request.protocol(), own));
            case "role" -> args -> local(request, args).thenApply(info::role);
            case "config|set" -> args -> configSet(request, args);
            case "config|resetstat" -> args -> everywhere(request, args, List::getFirst);
            case String _
            when NodeReplies.merges(name) ->
                args -> everywhere(request, args, all -> NodeReplies.merge(name, args, request.protocol(), all));
            case "failover" -> args -> failover(request, args);
            default -> null;
        };
        // A proxy already sends these commands to all nodes.
        boolean forwarded = !frontend.view().isNode() && NodeReplies.merges(name);
        if (handler == null || forwarded) {
            frontend.admin().submit(request, given);
        } else {
            var _ = handler.apply(RequestBytes.copy(given))
                    .exceptionally(failure -> ReplyBytes.error("ERR internal error in '" + name + "': " + failure))
                    .thenAccept(bytes -> reply(request, bytes));
        }
    }

    @Override
    public boolean unblock(Request request) {
        return frontend.admin().unblock(request);
    }

    private static void reply(Request request, byte[] bytes) {
        request.reply(bytes, 0, bytes.length);
    }

    /** Returns the reply of this process's backend. */
    private CompletableFuture<byte[]> local(Request request, Args args) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        frontend.admin()
                .submit(InternalRequest.intercepting(request, response -> reply.complete(bytes(response))), args);
        return reply;
    }

    private static byte[] bytes(Response response) {
        return response instanceof Response.Reply(byte[] bytes) ? bytes : ReplyBytes.error("ERR " + response.failure());
    }

    /** Merges the successful replies of all processes, this one first. */
    private CompletableFuture<byte[]> everywhere(Request request, Args args, Function<List<byte[]>, byte[]> merge) {
        int protocol = request.protocol();
        return local(request, args)
                .thenCompose(own -> own[0] == '-'
                        ? CompletableFuture.completedFuture(own)
                        : frontend.askOthers(protocol, RequestBytes.words(args), true)
                                .thenApply(others -> merge.apply(Stream.concat(
                                                Stream.of(own), others.stream().filter(reply -> reply[0] != '-'))
                                        .toList())));
    }

    private CompletableFuture<byte[]> info(int protocol, byte[] own) {
        if (own[0] == '-') {
            return CompletableFuture.completedFuture(own);
        }
        InfoFields fields = new InfoFields(AllClients.text(own));
        info.identify(fields);
        CompletableFuture<?> summed = !info.needsShares(fields)
                ? CompletableFuture.completedFuture(own)
                : frontend.askOthers(2, RequestBytes.words(SHARE), true).thenAccept(others -> {
                    InfoFields sums = share();
                    others.stream()
                            .filter(reply -> reply[0] != '-')
                            .forEach(reply -> sums.plus(new InfoFields(AllClients.text(reply))));
                    info.total(fields, sums);
                });
        return summed.thenApply(_ -> text(protocol, fields));
    }

    private InfoFields share() {
        return new InfoFields(info.share()).plus(new InfoFields(groupsShare.get()));
    }

    private static byte[] text(int protocol, InfoFields fields) {
        RespWriter out = new RespWriter(4096).protocol(protocol);
        out.verbatim("txt", fields.toString());
        return out.copy();
    }

    /** A node replicates the settings. A proxy first takes out its own. */
    private CompletableFuture<byte[]> configSet(Request request, Args args) {
        List<byte[]> words = RequestBytes.words(args);
        if (!frontend.view().isNode()) {
            boolean ofPassword =
                    IntStream.range(2, args.count()).anyMatch(i -> i % 2 == 0 && args.is(i, "REQUIREPASS"));
            return ofPassword && frontend.users().hasOwnPassword()
                    ? CompletableFuture.completedFuture(ReplyBytes.error("ERR " + Users.OWN_PASSWORD))
                    : local(request, args);
        }
        return local(request, InternalCommand.CONFIG.args(words.subList(1, words.size())))
                .thenComposeAsync(
                        reply -> cannotReplicate(reply)
                                ? local(request, args)
                                : CompletableFuture.completedFuture(reply),
                        request.loop());
    }

    /** Returns whether a reply to BALSA CONFIG says that the cluster is too old to replicate settings. */
    public static boolean cannotReplicate(byte[] reply) {
        return reply[0] == '-' && ReplyBytes.errorLine(reply).matches("ERR (unknown subcommand|.*finalize-upgrade).*");
    }

    /** Only a leader can transfer its leadership. */
    private CompletableFuture<byte[]> failover(Request request, Args args) {
        return local(request, args)
                .thenCompose(own -> own[0] != '-' || !ReplyBytes.errorLine(own).equals(NOT_A_PRIMARY)
                        ? CompletableFuture.completedFuture(own)
                        : frontend.askOthers(2, RequestBytes.words(args), true)
                                .thenApply(others -> others.stream()
                                        .filter(reply -> reply[0] != '-')
                                        .findAny()
                                        .orElse(own)));
    }

    // -- Sentinel ---------------------------------------------------------------------------------------------------

    private void sentinel(Client client, Request request, Args args) {
        ClientIdentity peer = client.peer();
        // A process that has just started would advertise itself.
        frontend.channels().source().whenEstablished(() -> {
            RespWriter out = new RespWriter(256).protocol(request.protocol());
            new SentinelCommands(frontend, peer.channel().localAddress(), peer.hasTls(), false).run(args, out);
            reply(request, out.copy());
        });
    }

    /** Applications subscribe to all channels by pattern, so only patterns that name the events receive them. */
    private void switched(Sentinel.Member from, Sentinel.Member to) {
        boolean tls = frontend
                .clients()
                .select(client -> client.session().listens() && client.session().mode() == Mode.PLAIN)
                .stream()
                .allMatch(client -> client.peer().hasTls());
        for (Publication event : frontend.sentinel().events(from, to, tls)) {
            frontend.channels().deliver(ChannelKind.CHANNEL, event.channel(), event, false);
            frontend.channels().matching(event).stream()
                    .filter(pattern -> pattern.toString().matches(".*[a-z].*"))
                    .forEach(pattern -> frontend.channels().deliver(ChannelKind.PATTERN, pattern, event, false));
        }
    }

    // -- the queries of other processes -----------------------------------------------------------------------------

    private CompletableFuture<byte[]> answer(Args query) {
        int protocol = (int) query.number(0);
        Args args = RequestBytes.tail(query, 1);
        CommandEntry entry = frontend.commands().find(args);
        if (args.is(0, SHARE)) {
            return CompletableFuture.completedFuture(text(2, share()));
        } else if (args.is(0, UserReads.QUERY)) {
            return frontend.userReads().request().doneOrOverdue().thenApply(_ -> NOTHING);
        } else if (args.is(0, Broker.DELIVER_QUERY)) {
            return frontend.broker().groupMessagesDelivered().thenApply(_ -> NOTHING);
        } else if (args.is(0, Monitors.LEASE)) {
            frontend.monitors().lease();
        } else if (args.is(0, Monitors.LINE)) {
            frontend.monitors().received(args.copy(1));
        } else if (args.is(0, Invalidation.QUERY) && Invalidation.answer(frontend, args, protocol)) {
            return CompletableFuture.completedFuture(ReplyBytes.integer(1));
        } else if (entry != null && entry.kind() == CommandEntry.Kind.SESSION) {
            return AllClients.answer(frontend, entry.name(), args, protocol);
        } else if (entry != null && frontend.view().isNode()) {
            CompletableFuture<byte[]> reply = new CompletableFuture<>();
            frontend.admin()
                    .submit(
                            new InternalRequest(entry.spec(), null, response -> reply.complete(bytes(response)))
                                    .protocol(protocol),
                            args);
            return reply;
        } else if (entry != null && entry.name().equals("config|resetstat")) {
            frontend.stats().reset();
        }
        return CompletableFuture.completedFuture(NOTHING);
    }
}
