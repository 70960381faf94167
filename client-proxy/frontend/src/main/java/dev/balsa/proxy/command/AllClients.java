package dev.balsa.proxy.command;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.route.Pending;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The commands that inspect or change other clients. For a non-cluster client, every process of the cluster executes
 * them for its own clients, and the replies are merged. Stateless.
 */
public final class AllClients {
    private AllClients() {}

    /** Returns whether the commands of this client cover other processes. */
    static boolean spans(Client client) {
        return client.session().mode() == Mode.PLAIN && client.frontend().isClustered();
    }

    /** Executes a command on the client's loop, and replies to {@code pending}. */
    static void run(Client client, CommandEntry entry, Args args, Pending pending) {
        int protocol = client.session().protocol();
        byte[] own = here(Asker.of(client), entry.name(), args, protocol);
        if (!spans(client) || own[0] == '-' && !isNoSuchClient(own)) {
            pending.reply(own, 0, own.length);
            return;
        }
        Args kept = RequestBytes.copy(args);
        client.outbox().alone(pending);
        var _ = client.frontend()
                .askOthers(protocol, RequestBytes.words(kept), true)
                .thenAccept(others -> {
                    List<byte[]> replies =
                            Stream.concat(Stream.of(own), others.stream()).toList();
                    byte[] merged = merge(entry.name(), kept, protocol, replies);
                    pending.reply(merged, 0, merged.length);
                });
    }

    /** Executes a command that a client of another process has sent. */
    public static CompletableFuture<byte[]> answer(Frontend frontend, String name, Args args, int protocol) {
        if (name.equals("client|unblock")) {
            return ClientUnblock.here(frontend, args.number(2), args.is(args.count() - 1, "ERROR"));
        }
        return CompletableFuture.completedFuture(
                here(new Asker(frontend, 0, true, GlobalEventExecutor.INSTANCE), name, args, protocol));
    }

    private static byte[] here(Asker asker, String name, Args args, int protocol) {
        RespWriter reply = new RespWriter(256).protocol(protocol);
        switch (name) {
            case "client|list" -> ClientCommands.list(asker, args, reply);
            case "client|kill" -> ClientKill.run(asker, args, reply);
            case "client|pause" -> ClientCommands.pause(asker, args, reply);
            case "client|unpause" -> {
                asker.frontend().pause().stop();
                reply.ok();
            }
            case "acl|log" -> AclCommands.log(asker.frontend().aclLog(), args, reply);
            default -> throw new IllegalArgumentException(name + " does not concern other clients");
        }
        return reply.copy();
    }

    private static boolean isNoSuchClient(byte[] reply) {
        return reply[0] == '-' && ReplyBytes.errorLine(reply).equals(ClientKill.NO_SUCH_CLIENT);
    }

    /** A list omits a process that does not answer. A change reports it. */
    private static byte[] merge(String name, Args args, int protocol, List<byte[]> replies) {
        List<byte[]> good = replies.stream().filter(reply -> reply[0] != '-').toList();
        RespWriter out = new RespWriter(256).protocol(protocol);
        if (name.equals("client|list")) {
            out.verbatim("txt", good.stream().map(AllClients::text).collect(Collectors.joining()));
            return out.copy();
        }
        if (name.equals("acl|log") && replies.getFirst()[0] == '*') {
            newestDenials(good, args.count() == 3 ? Math.max(0, args.number(2)) : AclCommands.LOG_ENTRIES, out);
            return out.copy();
        }
        if (replies.getFirst()[0] == ':') {
            return sum(replies);
        }
        Optional<byte[]> failure = replies.stream()
                .filter(reply -> reply[0] == '-' && !isNoSuchClient(reply))
                .findAny();
        boolean done = !good.isEmpty() && (failure.isEmpty() || name.equals("client|kill"));
        return done ? good.getFirst() : failure.orElse(replies.getFirst());
    }

    /** Returns the sum of integer replies, or the first error. */
    static byte[] sum(List<byte[]> replies) {
        return replies.stream()
                .filter(reply -> reply[0] == '-')
                .findFirst()
                .orElseGet(() -> ReplyBytes.integer(ReplyBytes.sum(replies.toArray(byte[][]::new))));
    }

    /** Returns the text of a bulk or verbatim string. */
    public static String text(byte[] reply) {
        int from = ReplyBytes.lineEnd(reply, 0) + (reply[0] == '=' ? "txt:".length() : 0);
        return new String(reply, from, reply.length - 2 - from, StandardCharsets.UTF_8);
    }

    private static void newestDenials(List<byte[]> logs, long count, RespWriter out) {
        List<byte[]> entries = new ArrayList<>();
        for (byte[] log : logs) {
            for (int at = ReplyBytes.lineEnd(log, 0); at < log.length; at += entries.getLast().length) {
                entries.add(ReplyBytes.at(log, at));
            }
        }
        // An entry ends with the time of its last update.
        List<byte[]> newest = entries.stream()
                .sorted(Comparator.comparingLong((byte[] entry) ->
                        -ReplyBytes.number(entry, new String(entry, StandardCharsets.ISO_8859_1).lastIndexOf(':'))))
                .limit(count)
                .toList();
        out.array(newest.size());
        newest.forEach(entry -> out.raw(entry, 0, entry.length));
    }
}
