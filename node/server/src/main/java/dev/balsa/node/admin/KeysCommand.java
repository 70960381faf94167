package dev.balsa.node.admin;

import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.replica.keystats.KeyCounts;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** BALSA KEYS. Immutable. */
record KeysCommand(NodeState node) {
    private static final long PREFIXES_DEFAULT = 20;

    // BALSA KEYS [count]: key statistics of the groups that this node leads, by descending memory use.
    void run(AdminCall call) {
        Long count = call.onlyNumber(PREFIXES_DEFAULT);
        if (count != null) {
            call.answerWith(node.keyCounts(), (reply, counts) -> write(reply, counts, count));
        }
    }

    private static void write(RespWriter reply, KeyCounts counts, long count) {
        reply.map(8);
        reply.entry("keys", counts.keys());
        reply.entry("counted", counts.counted());
        reply.entry("millis", counts.millis());
        reply.entry("bytes", counts.bytes());
        reply.entry("lasting", counts.lasting());
        reply.entry("missing-bytes", counts.missingBytes());
        reply.bulk("prefixes");
        List<KeyCounts.Prefix> prefixes =
                counts.prefixes().stream().limit(Math.max(0, count)).toList();
        reply.array(prefixes.size());
        for (KeyCounts.Prefix prefix : prefixes) {
            reply.array(4);
            reply.bulk(prefix.name().getBytes(StandardCharsets.ISO_8859_1));
            reply.integer(prefix.keys());
            reply.integer(prefix.bytes());
            reply.integer(prefix.lasting());
        }
        reply.bulk("largest");
        reply.array(counts.largest().size());
        for (KeyCounts.Large key : counts.largest()) {
            reply.array(4);
            reply.bulk(key.name().getBytes(StandardCharsets.ISO_8859_1));
            reply.integer(key.database());
            reply.bulk(key.type());
            reply.integer(key.bytes());
        }
    }
}
