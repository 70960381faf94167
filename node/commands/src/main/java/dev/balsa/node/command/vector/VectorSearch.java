package dev.balsa.node.command.vector;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.type.vector.AttributeFilter;
import dev.balsa.node.type.vector.Nearest;
import dev.balsa.node.type.vector.Nodes;
import dev.balsa.node.type.vector.VectorSet;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** VSIM key (ELE element | vector) [options]. */
final class VectorSearch {
    static final int EF_MAX = 1_000_000;
    private static final int COUNT_DEFAULT = 10;
    private static final int EF_DEFAULT = 100;
    private static final int VISITS_PER_RESULT = 100;
    /** The vectors that an exact search compares in one iteration of the loop. */
    private static final int SLICE_BYTES = 256 << 10;
    /** The cost of reaching a vector, in bytes of its elements. */
    private static final int NODE_BYTES = 128;

    private final Call call;
    private final Args args;
    private final VectorSet set;
    private int count = COUNT_DEFAULT;
    private int ef = EF_DEFAULT;
    private long filterVisits;
    private double epsilon = Double.POSITIVE_INFINITY;
    private @Nullable IntPredicate filter;
    private boolean exact;
    private boolean withScores;
    private boolean withAttributes;
    private int scanned;

    private VectorSearch(Call call, VectorSet set) {
        this.call = call;
        this.args = call.args();
        this.set = set;
    }

    static void run(Call call) {
        ModuleKey key = ModuleRows.key(call, 1, VectorSetCommands.TYPE);
        if (key.exists()) {
            new VectorSearch(call, VectorSetCommands.of(key)).answer(key.ref());
        } else {
            call.reply().array(0);
        }
    }

    /** Returns the similarity for a distance: 1 for the same direction, and 0 for the opposite one. */
    static double score(float distance) {
        return 1 - distance / 2.0;
    }

    private void answer(long keyRef) {
        byte[] vector;
        if (args.is(2, "ELE")) {
            int node = set.find(args.copy(3));
            ModuleRows.require(node != VectorSet.ABSENT, "ERR element not found in set");
            vector = set.nodes().vector(node);
            readOptions(4);
        } else {
            VectorArgument given = VectorArgument.read(call, 2);
            float[] values = given.values();
            boolean projects = values.length == set.projection().inputs();
            vector = VectorArgument.encode(
                    projects ? set.projection().apply(values) : values,
                    set.nodes().shape());
            readOptions(given.end());
        }
        if (exact || set.size() <= Math.max(ef, count)) {
            Nearest nearest = new Nearest();
            call.reply(keyRef, (reply, _) -> scanSlice(vector, nearest, reply));
        } else {
            reply(set.nodes().withVector(vector, this::search), call.reply());
        }
    }

    private void readOptions(int from) {
        for (int i = from; i < args.count(); i++) {
            boolean more = i + 1 < args.count();
            if (more && args.is(i, "COUNT")) {
                count = (int)
                        Math.min(set.size(), ModuleRows.integer(call, ++i, 1, Long.MAX_VALUE, "ERR invalid COUNT"));
            } else if (more && args.is(i, "EF")) {
                ef = (int) ModuleRows.integer(call, ++i, 1, EF_MAX, "ERR invalid EF");
            } else if (more && args.is(i, "EPSILON")) {
                epsilon = ModuleRows.real(call, ++i, "ERR invalid EPSILON");
                ModuleRows.require(epsilon > 0, "ERR invalid EPSILON");
            } else if (more && args.is(i, "FILTER-EF")) {
                filterVisits = ModuleRows.integer(call, ++i, 1, Integer.MAX_VALUE, "ERR invalid FILTER-EF");
            } else if (more && args.is(i, "FILTER")) {
                AttributeFilter parsed = AttributeFilter.parse(args.text(++i));
                filter = node -> parsed.matches(set.label(node).attributes());
            } else if (args.is(i, "WITHSCORES")) {
                withScores = true;
            } else if (args.is(i, "WITHATTRIBS")) {
                withAttributes = true;
            } else if (args.is(i, "TRUTH")) {
                exact = true;
            } else {
                ModuleRows.require(args.is(i, "NOTHREAD"), "ERR syntax error in VSIM command");
            }
        }
    }

    private Nearest search(long vector) {
        // FILTER-EF counts the nodes whose links are followed.
        long expansions = filterVisits > 0 ? filterVisits : (long) count * VISITS_PER_RESULT;
        return set.graph()
                .search(
                        vector,
                        Math.max(ef, count),
                        filter,
                        filter == null
                                ? Long.MAX_VALUE
                                : expansions * set.nodes().shape().m());
    }

    /** Compares further vectors. Writes the reply and returns false if they were the last. */
    private boolean scanSlice(byte[] vector, Nearest nearest, RespWriter reply) {
        Nodes nodes = set.nodes();
        int limit = Math.ceilDiv(SLICE_BYTES, NODE_BYTES + vector.length);
        scanned = nodes.withVector(vector, at -> nodes.scan(at, scanned, limit, filter, nearest, count));
        if (scanned == nodes.size()) {
            reply(nearest, reply);
        }
        return scanned < nodes.size();
    }

    private void reply(Nearest nearest, RespWriter reply) {
        long[] sorted = nearest.sorted();
        int shown = 0;
        while (shown < Math.min(count, sorted.length) && Nearest.distance(sorted[shown]) / 2 <= epsilon) {
            shown++;
        }
        reply(Arrays.copyOf(sorted, shown), reply);
    }

    private void reply(long[] matches, RespWriter reply) {
        boolean nested = withScores && withAttributes && reply.protocol() == 3;
        if (nested || withScores != withAttributes) {
            reply.map(matches.length);
        } else {
            reply.array(matches.length * (withScores ? 3L : 1));
        }
        for (long match : matches) {
            VectorSet.Label label = set.label(Nearest.node(match));
            reply.bulk(label.name());
            if (nested) {
                reply.array(2);
            }
            if (withScores) {
                reply.real(score(Nearest.distance(match)));
            }
            if (withAttributes) {
                VectorSetCommands.replyAttributes(reply, label);
            }
        }
    }
}
