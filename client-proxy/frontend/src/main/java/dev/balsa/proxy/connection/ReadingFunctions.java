package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.Sender;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A cache of the functions flagged {@code no-writes}. It is fetched from a group only when a client calls a function
 * while CLIENT PAUSE suspends writes. Owned by the connection's event loop.
 */
final class ReadingFunctions implements ReplySink {
    private static final long GOOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Client client;
    private final Router router;
    private Set<String> names = Set.of();
    private long refreshedNanos;
    private boolean asked;

    ReadingFunctions(Client client, Router router) {
        this.client = client;
        this.router = router;
    }

    /** Also returns false while the query is in flight; the connection resumes when the reply arrives. */
    boolean has(String name, int group) {
        if (names.contains(name) && System.nanoTime() - refreshedNanos < GOOD_NANOS) {
            return true;
        }
        ask(group);
        return false;
    }

    private void ask(int group) {
        Args list = Args.of("FUNCTION", "LIST");
        CommandEntry entry = client.frontend().commands().find(list);
        Backend backend = router.backendOf(group);
        if (!asked && entry != null && backend != null) {
            asked = true;
            Pending question = new Pending(this, Sender.internal(client.loop().loop(), 0, 2, 0), entry);
            backend.submit(question.target(group, SlotMap.NONE), list);
        }
    }

    @Override
    public void replied(Pending pending, byte[] bytes, int offset, int length) {
        asked = false;
        refreshedNanos = System.nanoTime();
        Set<String> found = new HashSet<>();
        for (RespReply library : items(RespReply.parse(bytes, offset, length))) {
            for (RespReply function : items(value(library, "functions"))) {
                if (items(value(function, "flags")).stream()
                        .anyMatch(flag -> text(flag).equals("no-writes"))) {
                    found.add(text(value(function, "name")));
                }
            }
        }
        names = found;
        client.markDirty();
    }

    private static RespReply value(RespReply map, String name) {
        List<RespReply> items = items(map);
        for (int i = 0; i + 1 < items.size(); i += 2) {
            if (text(items.get(i)).equals(name)) {
                return items.get(i + 1);
            }
        }
        return new RespReply.Null();
    }

    private static List<RespReply> items(RespReply reply) {
        return reply instanceof RespReply.Array(List<RespReply> items) ? items : List.of();
    }

    private static String text(RespReply reply) {
        return reply instanceof RespReply.Bulk bulk ? bulk.text() : reply.toString();
    }

    @Override
    public void refused(Pending pending, Refusal refusal, Args args) {
        asked = false;
    }

    @Override
    public void unknown(Pending pending, String reason) {
        asked = false;
    }
}
