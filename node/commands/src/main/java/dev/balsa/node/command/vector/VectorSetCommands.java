package dev.balsa.node.command.vector;

import static dev.balsa.node.command.call.ModuleRows.require;
import static dev.balsa.proto.command.CommandFlag.COSTLY;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.node.engine.value.SplitMix64;
import dev.balsa.node.type.vector.Metric;
import dev.balsa.node.type.vector.Nodes;
import dev.balsa.node.type.vector.VectorSet;
import dev.balsa.node.type.vector.VectorSetType;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** The commands of vector sets. The methods are in the order of the table. */
public final class VectorSetCommands {
    private static final String VECTOR = "FP32 blob | VALUES values=(count:integer value:double...)";

    public static final List<Command> TABLE = Row.table(
            write("vadd", -5, VectorAdd::run, DENYOOM, COSTLY)
                    .syntax("key [REDUCE dimensions:integer] vector=(" + VECTOR + ") element [CAS]"
                            + " [quantization=(NOQUANT | Q8 | BIN)] [EF effort:integer] [SETATTR attributes]"
                            + " [M links:integer]")
                    .doc("8.0.0", "O(log N)", "Adds an element to a vector set, or replaces its vector."),
            read("vcard", 2, VectorSetCommands::card, FAST)
                    .syntax("key")
                    .doc("8.0.0", "O(1)", "Replies with the number of elements of a vector set."),
            read("vdim", 2, VectorSetCommands::dim, FAST)
                    .syntax("key")
                    .doc("8.0.0", "O(1)", "Replies with the dimensions of the vectors of a vector set."),
            read("vemb", -3, VectorSetCommands::embedding, FAST)
                    .syntax("key element [RAW]")
                    .doc("8.0.0", "O(log N)", "Replies with the vector of an element."),
            read("vgetattr", 3, VectorSetCommands::getAttributes, FAST)
                    .syntax("key element")
                    .doc("8.0.0", "O(log N)", "Replies with the attributes of an element."),
            read("vinfo", 2, VectorSetCommands::info, FAST)
                    .syntax("key")
                    .doc("8.0.0", "O(1)", "Replies with the settings and the size of a vector set."),
            read("vismember", 3, VectorSetCommands::isMember)
                    .syntax("key element")
                    .doc("8.2.0", "O(log N)", "Tests whether a vector set has an element."),
            read("vlinks", -3, VectorSetCommands::links, FAST)
                    .syntax("key element [WITHSCORES]")
                    .doc("8.0.0", "O(log N)", "Replies with the neighbors of an element in each layer of the graph."),
            read("vrandmember", -2, VectorSetCommands::random)
                    .syntax("key [count:integer]")
                    .doc("8.0.0", "O(M), M = count", "Replies with random elements of a vector set."),
            read("vrange", -4, VectorSetCommands::range)
                    .syntax("key start end [count:integer]")
                    .doc("8.4.0", "O(log N + M), M = count", "Replies with the elements in a lexicographical range."),
            write("vrem", 3, VectorSetCommands::remove, COSTLY)
                    .syntax("key element")
                    .doc("8.0.0", "O(log N)", "Removes an element from a vector set."),
            write("vsetattr", 4, VectorSetCommands::setAttributes, DENYOOM, FAST)
                    .syntax("key element attributes")
                    .doc("8.0.0", "O(log N)", "Sets or removes the attributes of an element."),
            read("vsim", -4, VectorSearch::run, COSTLY)
                    .syntax("key query=(ELE element | " + VECTOR + ") [WITHSCORES] [WITHATTRIBS] [COUNT count:integer]"
                            + " [EPSILON distance:double] [EF effort:integer] [FILTER expression]"
                            + " [FILTER-EF visits:integer] [TRUTH] [NOTHREAD]")
                    .doc("8.0.0", "O(log N)", "Replies with the elements that are most similar to a vector."));

    static final ModuleType TYPE = ModuleTypes.of(VectorSetType.class);
    /** The most elements that VRANDMEMBER repeats. */
    private static final int REPEATS_MAX = 10_000_000;

    private VectorSetCommands() {}

    private static Row write(String name, int arity, Command.Body body, CommandFlag... flags) {
        return ModuleRows.write("vectorset", name, arity, body, flags)
                .key("RW ACCESS UPDATE", 1)
                .silent();
    }

    private static Row read(String name, int arity, Command.Body body, CommandFlag... flags) {
        return ModuleRows.read("vectorset", name, arity, body, flags).key("RO ACCESS", 1);
    }

    static VectorSet of(ModuleKey key) {
        return (VectorSet) Objects.requireNonNull(key.view().large());
    }

    static @Nullable VectorSet openOrNull(Call call) {
        ModuleKey key = ModuleRows.key(call, 1, TYPE);
        return key.exists() ? of(key) : null;
    }

    private static int element(Call call, @Nullable VectorSet set) {
        return set == null ? VectorSet.ABSENT : set.find(call.args().copy(2));
    }

    /** Passes the element in argument 2 to {@code reply}, or replies nil if it does not exist. */
    private static void ofElement(Call call, ObjIntConsumer<VectorSet> reply) {
        VectorSet set = openOrNull(call);
        int node = element(call, set);
        if (set == null || node == VectorSet.ABSENT) {
            call.reply().nil();
        } else {
            reply.accept(set, node);
        }
    }

    static void replyAttributes(RespWriter reply, VectorSet.Label label) {
        if (label.attributes().length == 0) {
            reply.nil();
        } else {
            reply.bulk(label.attributes());
        }
    }

    private static String quantization(VectorSet set) {
        Metric metric = set.nodes().shape().metric();
        return metric == Metric.COSINE_OF_BYTES ? "int8" : metric == Metric.COSINE_OF_BITS ? "bin" : "f32";
    }

    private static void card(Call call) {
        VectorSet set = openOrNull(call);
        call.reply().integer(set == null ? 0 : set.size());
    }

    private static void dim(Call call) {
        call.reply()
                .integer(of(ModuleRows.existingKey(call, 1, TYPE, "ERR key does not exist"))
                        .nodes()
                        .shape()
                        .dimensions());
    }

    private static void embedding(Call call) {
        boolean raw = call.args().count() > 3;
        ModuleRows.requireArity(call, call.args().count() <= 4);
        require(!raw || call.args().is(3, "RAW"), "ERR invalid option");
        RespWriter reply = call.reply();
        ofElement(call, (set, node) -> {
            Nodes.Shape shape = set.nodes().shape();
            ByteBuffer vector = ByteBuffer.wrap(set.nodes().vector(node)).order(ByteOrder.LITTLE_ENDIAN);
            if (!raw) {
                reply.array(shape.dimensions());
                for (float element : shape.metric().decode(vector.array(), shape.dimensions())) {
                    reply.real(element);
                }
                return;
            }
            boolean hasRange = shape.metric() == Metric.COSINE_OF_BYTES;
            float length = vector.getFloat();
            float range = vector.getFloat();
            reply.array(hasRange ? 4 : 3);
            reply.simple(quantization(set));
            reply.bulk(vector.array(), vector.position(), vector.remaining());
            reply.real(length);
            if (hasRange) {
                reply.real(range);
            }
        });
    }

    private static void getAttributes(Call call) {
        ofElement(call, (set, node) -> replyAttributes(call.reply(), set.label(node)));
    }

    private static void info(Call call) {
        VectorSet set = openOrNull(call);
        RespWriter reply = call.reply();
        if (set == null) {
            reply.nilArray();
            return;
        }
        reply.map(9);
        reply.simple("quant-type");
        reply.simple(quantization(set));
        figure(reply, "hnsw-m", set.nodes().shape().m());
        figure(reply, "vector-dim", set.nodes().shape().dimensions());
        figure(reply, "projection-input-dim", set.projection().inputs());
        figure(reply, "size", set.size());
        figure(reply, "max-level", set.graph().topLevel());
        figure(reply, "attributes-count", set.withAttributes());
        figure(reply, "vset-uid", 0);
        figure(reply, "hnsw-max-node-uid", set.size());
    }

    private static void figure(RespWriter reply, String name, long value) {
        reply.simple(name);
        reply.integer(value);
    }

    private static void isMember(Call call) {
        call.reply().bool(element(call, openOrNull(call)) != VectorSet.ABSENT);
    }

    private static void links(Call call) {
        boolean withScores = call.args().count() == 4 && call.args().is(3, "WITHSCORES");
        require(withScores || call.args().count() == 3, "ERR wrong number of arguments for 'VLINKS' command");
        RespWriter reply = call.reply();
        ofElement(call, (set, node) -> {
            reply.array(set.nodes().level(node) + 1L);
            for (int layer = set.nodes().level(node); layer >= 0; layer--) {
                int[] links = set.nodes().links(node, layer);
                if (withScores) {
                    reply.map(links.length);
                } else {
                    reply.array(links.length);
                }
                for (int link : links) {
                    reply.bulk(set.label(link).name());
                    if (withScores) {
                        reply.real(VectorSearch.score(set.nodes().between(node, link)));
                    }
                }
            }
        });
    }

    private static void random(Call call) {
        ModuleRows.requireArity(call, call.args().count() <= 3);
        boolean one = call.args().count() == 2;
        long count = one ? -1 : ModuleRows.integer(call, 2, "ERR COUNT value is not an integer");
        ModuleRows.requireWithin(count >= -REPEATS_MAX, "ERR value is out of range");
        VectorSet set = openOrNull(call);
        if (set == null && one) {
            call.reply().nil();
            return;
        }
        int size = set == null ? 0 : (int) set.size();
        int picks = (int) (count < 0 && size > 0 ? -count : Math.clamp(count, 0, size));
        if (!one) {
            call.reply().array(picks);
        }
        // Floyd's algorithm picks distinct elements.
        SplitMix64 random = new SplitMix64(call.seed());
        BitSet picked = new BitSet();
        for (int i = 0; set != null && i < picks; i++) {
            int last = count < 0 ? size - 1 : size - picks + i;
            int node = (int) random.below(last + 1L);
            node = count > 0 && picked.get(node) ? last : node;
            picked.set(node);
            call.reply().bulk(set.label(node).name());
        }
    }

    private static void range(Call call) {
        Args args = call.args();
        ModuleRows.requireArity(call, args.count() <= 5);
        long count = args.count() == 4 ? -1 : ModuleRows.integer(call, 4, "ERR invalid COUNT value");
        require(isBound(args, 2), "ERR invalid start range format");
        require(isBound(args, 3), "ERR invalid end range format");
        require(!args.is(2, "+") && !args.is(3, "-"), "ERR '-' can only be used as first argument, '+' only as second");
        byte[] start = Arrays.copyOfRange(
                args.copy(2), 1, args.length(2) + (args.text(2).startsWith("(") ? 1 : 0));
        byte[] end = Arrays.copyOfRange(
                args.copy(3), 1, args.length(3) + (args.text(3).startsWith("[") ? 1 : 0));
        VectorSet set = openOrNull(call);
        int mark = call.reply().arrayLater();
        int replied = 0;
        // The zero byte that was appended above makes a bound the next possible name.
        for (OrderedMap.Cursor names = set == null ? null : set.names(start);
                names != null && replied != count && names.next() && (args.is(3, "+") || names.compareTo(end) < 0);
                replied++) {
            call.reply().bulk(names.key(), 0, names.length());
        }
        call.reply().arrayLength(mark, replied);
    }

    private static boolean isBound(Args args, int i) {
        return args.is(i, "-")
                || args.is(i, "+")
                || args.text(i).startsWith("[")
                || args.text(i).startsWith("(");
    }

    private static void remove(Call call) {
        ModuleKey key = ModuleRows.key(call, 1, TYPE);
        int node = element(call, key.exists() ? of(key) : null);
        if (node != VectorSet.ABSENT && of(key).size() == 1) {
            key.remove();
        } else if (node != VectorSet.ABSENT) {
            ((VectorSet) key.forWrite()).remove(node);
        }
        call.reply().bool(node != VectorSet.ABSENT);
    }

    private static void setAttributes(Call call) {
        ModuleKey key = ModuleRows.key(call, 1, TYPE);
        int node = element(call, key.exists() ? of(key) : null);
        if (node != VectorSet.ABSENT) {
            byte[] attributes = call.args().copy(3);
            if (attributes.length > 0) {
                of(key).checkRoom(new VectorSet.Label(new byte[0], attributes));
            }
            ((VectorSet) key.forWrite()).attributes(node, attributes);
        }
        call.reply().bool(node != VectorSet.ABSENT);
    }
}
