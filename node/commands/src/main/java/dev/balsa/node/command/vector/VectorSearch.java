package dev.balsa.node.command.vector;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ModuleRows;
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

    private VectorSearch(Call call, VectorSet set) {
        this.call = call;
        this.args = call.args();
        this.set = set;
    }

    static void run(Call call) {
        VectorSet set = VectorSetCommands.openOrNull(call);
        if (set == null) {
            call.reply().array(0);
        } else {
            new VectorSearch(call, set).run();
        }
    }

    /** Returns the similarity for a distance: 1 for the same direction, and 0 for the opposite one. */
    static double score(float distance) {
        return 1 - distance / 2.0;
    }

    private void run() {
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
            vector = VectorArgument.encode(projects ? set.projection().apply(values) : values, set.nodes().shape());
            readOptions(given.end());
        }
        long[] matches = set.nodes().withVector(vector, this::search).sorted();
        int shown = 0;
        while (shown < Math.min(count, matches.length) && Nearest.distance(matches[shown]) / 2 <= epsilon) {
            shown++;
        }
        reply(Arrays.copyOf(matches, shown));
    }

    private void readOptions(int from) {
        for (int i = from; i < args.count(); i++) {
            boolean more = i + 1 < args.count();
            if (more && args.is(i, "COUNT")) {
                count = (int) Math.min(set.size(),
                        ModuleRows.integer(call, ++i, 1, Long.MAX_VALUE, "ERR invalid COUNT"));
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
        Nodes nodes = set.nodes();
        int effort = Math.max(ef, count);
        if (!exact && nodes.size() > effort) {
            // FILTER-EF counts the nodes whose links are followed.
            long expansions = filterVisits > 0 ? filterVisits : (long) count * VISITS_PER_RESULT;
            return set.graph().search(vector, effort, filter,
                    filter == null ? Long.MAX_VALUE : expansions * nodes.shape().m());
        }
        Nearest nearest = new Nearest();
        for (int node = 0; node < nodes.size(); node++) {
            long match = Nearest.match(nodes.distance(vector, node), node);
            if ((nearest.size() < count || match < nearest.top()) && (filter == null || filter.test(node))) {
                nearest.offer(match, count);
            }
        }
        return nearest;
    }

    private void reply(long[] matches) {
        RespWriter reply = call.reply();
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
