package dev.balsa.node.migrate;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** Knows who takes writes at a source: one server, or the masters of a Redis Cluster. Used by one thread. */
final class SourceMasters implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final SourceAddress given;
    private final ConnectOptions access;
    /** All its nodes: any of them can be asked, also when the first one is gone. */
    private final SequencedSet<SourceAddress> nodes = new LinkedHashSet<>();
    private @Nullable RespClient client;
    private SourceAddress asked;
    private boolean alone;
    private String server = "";

    /** @param given any of its nodes */
    SourceMasters(SourceAddress given, ConnectOptions access) {
        this.given = given;
        this.access = access;
        asked = given;
        nodes.add(given);
    }

    /** Slots of a Redis Cluster have another master than before: what was done where is not known. */
    static final class SlotsMovedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Those who are it now. */
    List<SourceMaster> ask() throws IOException {
        if (alone) {
            return List.of(new SourceMaster(given, ""));
        }
        IOException why = new IOException("no node answers");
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
            // Everybody may ask that, whatever his rights are.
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
            throw new UserError("the source says: " + line);
        }
        if (!(reply instanceof RespReply.Array(List<RespReply> ranges)) || ranges.isEmpty()) {
            throw new UserError(node + " belongs to a cluster without slots");
        }
        return masters(ranges);
    }

    /** Whether its replicas hear until when keys live. Before version 7 it was how long, so nobody knows exactly. */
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
                    found.computeIfAbsent(node, _ -> new BitSet()).set((int) ((RespReply.Int) parts.get(0)).value(),
                            (int) ((RespReply.Int) parts.get(1)).value() + 1);
                }
            }
        }
        List<SourceMaster> masters = new ArrayList<>();
        found.forEach((address, slots) -> masters.add(new SourceMaster(address, Slots.text(slots))));
        return masters;
    }

    /** A node that does not know its own address is where it was asked. */
    private SourceAddress address(List<RespReply> node) {
        String host = text(node.get(0));
        return new SourceAddress(host.isEmpty() || host.equals("?") ? asked.host() : host,
                (int) ((RespReply.Int) node.get(1)).value(), given.user(), given.tls());
    }

    /** @throws UserError if slots are on their way: each master knows of its own */
    void requireStableSlots(List<SourceMaster> masters) throws IOException {
        for (SourceMaster master : masters) {
            if (!master.isAlone()) {
                try (RespClient one = master.address().open(access, TIMEOUT_MILLIS)) {
                    if (text(one.ask("CLUSTER", "NODES")).contains(" [")) {
                        throw new UserError("slots are moving at the source, from or to " + master.address()
                                + ": wait until that has ended ('redis-cli --cluster fix' ends what was left)");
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
