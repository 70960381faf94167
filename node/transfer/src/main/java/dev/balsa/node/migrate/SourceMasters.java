package dev.balsa.node.migrate;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** Discovers the masters of a source: a single server, or the masters of a Redis Cluster. Used by one thread. */
final class SourceMasters implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final SourceAddress given;
    private final ConnectOptions access;
    /** All known nodes, so that another can be queried if the first one is down. */
    private final SequencedSet<SourceAddress> nodes = new LinkedHashSet<>();

    private @Nullable RespClient client;
    private SourceAddress asked;
    private boolean alone;
    private String server = "";

    /** @param given any node of the source */
    SourceMasters(SourceAddress given, ConnectOptions access) {
        this.given = given;
        this.access = access;
        asked = given;
        nodes.add(given);
    }

    /** Thrown when slots have moved between the masters of a Redis Cluster, so that the order of changes is unknown. */
    static final class SlotsMovedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Returns the current masters. */
    List<SourceMaster> ask() throws IOException {
        if (alone) {
            return List.of(new SourceMaster(given, ""));
        }
        IOException why = new IOException("no node of the source responds");
        for (SourceAddress node : List.copyOf(nodes)) {
            try {
                return ask(node);
            } catch (IOException e) {
                why = e;
                close();
            }
        }
        throw why;
    }

    private List<SourceMaster> ask(SourceAddress node) throws IOException {
        RespClient open = client;
        if (open == null) {
            open = node.open(access, TIMEOUT_MILLIS);
            client = open;
            asked = node;
            // HELLO requires no ACL permission.
            open.send(RespClient.words("HELLO"));
            RespReply hello = open.receive();
            if (hello instanceof RespReply.Error(String line) && line.startsWith("NOAUTH")) {
                throw node.refusal("NOAUTH Authentication required.");
            }
            server = (field(hello, "server") + " " + field(hello, "version")).strip();
            if (!field(hello, "mode").equals("cluster")) {
                alone = true;
                close();
                return List.of(new SourceMaster(given, ""));
            }
        }
        open.send(RespClient.words("CLUSTER", "SLOTS"));
        RespReply reply = open.receive();
        if (reply instanceof RespReply.Error(String line)) {
            throw new UserError("the source replied: " + line);
        }
        if (!(reply instanceof RespReply.Array(List<RespReply> ranges)) || ranges.isEmpty()) {
            throw new UserError(node + " belongs to a cluster without slots");
        }
        return masters(ranges);
    }

    /** Before version 7, the source replicates relative expiry times, which are imprecise. */
    boolean sendsAbsoluteTimes() {
        return !server.matches("redis [1-6][.].*");
    }

    /** Returns the product and its version, such as {@code valkey 9.1.0}; empty if HELLO is refused. */
    String server() {
        return server;
    }

    private static String field(RespReply hello, String name) {
        if (hello instanceof RespReply.Array(List<RespReply> items)) {
            for (int i = 0; i + 1 < items.size(); i += 2) {
                if (text(items.get(i)).equals(name)) {
                    return text(items.get(i + 1));
                }
            }
        }
        return "";
    }

    private static String text(RespReply reply) {
        return reply instanceof RespReply.Bulk bulk ? bulk.text() : "";
    }

    /** Each range has its first slot, its last one, its master and its replicas. */
    private List<SourceMaster> masters(List<RespReply> ranges) {
        Map<SourceAddress, BitSet> found = new LinkedHashMap<>();
        for (RespReply range : ranges) {
            List<RespReply> parts = ((RespReply.Array) range).items();
            for (int i = 2; i < parts.size(); i++) {
                SourceAddress node = address(((RespReply.Array) parts.get(i)).items());
                nodes.add(node);
                if (i == 2) {
                    found.computeIfAbsent(node, _ -> new BitSet())
                            .set(
                                    (int) ((RespReply.Int) parts.get(0)).value(),
                                    (int) ((RespReply.Int) parts.get(1)).value() + 1);
                }
            }
        }
        List<SourceMaster> masters = new ArrayList<>();
        found.forEach((address, slots) -> masters.add(new SourceMaster(address, Slots.text(slots))));
        return masters;
    }

    /** If a node does not know its own address, the address at which it was queried is used. */
    private SourceAddress address(List<RespReply> node) {
        String host = text(node.get(0));
        return new SourceAddress(
                host.isEmpty() || host.equals("?") ? asked.host() : host,
                (int) ((RespReply.Int) node.get(1)).value(),
                given.user(),
                given.tls());
    }

    /** @throws UserError if slots are being migrated; each master reports only its own migrations */
    void requireStableSlots(List<SourceMaster> masters) throws IOException {
        for (SourceMaster master : masters) {
            if (!master.isAlone()) {
                try (RespClient one = master.address().open(access, TIMEOUT_MILLIS)) {
                    if (text(one.ask("CLUSTER", "NODES")).contains(" [")) {
                        throw new UserError("slots are moving at the source, from or to " + master.address()
                                + ": wait until resharding has finished ('redis-cli --cluster fix' completes an"
                                + " interrupted one)");
                    }
                }
            }
        }
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
