package dev.balsa.node.command.sketch;

import static dev.balsa.node.command.call.ModuleRows.existingKey;
import static dev.balsa.node.command.call.ModuleRows.integer;
import static dev.balsa.node.command.call.ModuleRows.key;
import static dev.balsa.node.command.call.ModuleRows.real;
import static dev.balsa.node.command.call.ModuleRows.require;
import static dev.balsa.node.command.call.ModuleRows.requireArity;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.type.sketch.TopK;
import dev.balsa.node.type.sketch.TopKType;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** The commands of Top-K sketches. The methods are in the order of the table. */
public final class TopKCommands {
    private static final SketchRows ROWS = new SketchRows("topk");
    public static final List<Command> TABLE = Row.table(
            ROWS.write("topk.add", -3, call -> add(call, 1), CommandFlag.DENYOOM)
                    .syntax("key item...")
                    .doc("2.0.0", "O(K + D) for each item, D = depth", "Counts items in a Top-K sketch."),
            ROWS.read("topk.count", -3, TopKCommands::count)
                    .syntax("key item...")
                    .doc("2.0.0", "O(K + D) for each item", "Estimates the counts of items in a Top-K sketch."),
            ROWS.write("topk.incrby", -4, call -> add(call, 2), CommandFlag.DENYOOM)
                    .syntax("key items=(item increment:integer)...")
                    .doc("2.0.0", "O(K + D) for each item", "Increases the counts of items in a Top-K sketch."),
            ROWS.read("topk.info", 2, TopKCommands::info, CommandFlag.FAST)
                    .syntax("key")
                    .doc("2.0.0", "O(1)", "Replies with the dimensions of a Top-K sketch."),
            ROWS.read("topk.list", -2, TopKCommands::list)
                    .syntax("key [WITHCOUNT]")
                    .doc("2.0.0", "O(K log K)", "Replies with the most frequent items of a Top-K sketch."),
            ROWS.read("topk.query", -3, call -> Items.replyContained(call, true, open(call)::contains))
                    .syntax("key item...")
                    .doc("2.0.0", "O(K) for each item", "Tests whether items are among the most frequent ones."),
            ROWS.write("topk.reserve", -3, TopKCommands::reserve, CommandFlag.DENYOOM)
                    .syntax("key k:integer [dimensions=(width:integer depth:integer decay:double)]")
                    .doc("2.0.0", "O(1)", "Creates an empty Top-K sketch."));

    private static final ModuleType TYPE = ModuleTypes.of(TopKType.class);
    private static final int INCREMENT_MAX = 100_000;
    private static final String BAD_INCREMENT =
            "TopK: increment must be an integer greater or equal to 0 and smaller or equal to 100,000";
    private static final String BAD_DECAY = "TopK: invalid decay value. must be '<= 1' & '> 0'";

    private TopKCommands() {}

    private static TopK open(Call call) {
        return new TopK(existingKey(call, 1, TYPE, "TopK: key does not exist"));
    }

    // TOPK.ADD key item [item ...]; TOPK.INCRBY key item increment [item increment ...]
    private static void add(Call call, int step) {
        Args args = call.args();
        requireArity(call, args.count() % step == 0);
        TopK top = open(call);
        long[] increments = new long[(args.count() - 2) / step];
        long nameBytes = 0;
        for (int i = 0; i < increments.length; i++) {
            increments[i] = step == 1 ? 1 : integer(call, 3 + 2 * i, 0, INCREMENT_MAX, BAD_INCREMENT);
            nameBytes += args.length(2 + step * i);
        }
        top.checkRoom(nameBytes);
        call.reply().array(increments.length);
        for (int i = 0; i < increments.length; i++) {
            byte[] expelled = top.add(Items.at(call, 2 + step * i), increments[i]);
            if (expelled == null) {
                call.reply().nil();
            } else {
                call.reply().bulk(expelled);
            }
        }
    }

    // TOPK.COUNT key item [item ...]
    private static void count(Call call) {
        TopK top = open(call);
        Items.replyEach(call, 2, i -> call.reply().integer(top.count(Items.at(call, i))));
    }

    // TOPK.INFO key
    private static void info(Call call) {
        TopK.Shape shape = open(call).shape();
        Items.replyInfo(
                call, List.of("k", "width", "depth", "decay"), shape.k(), shape.width(), shape.depth(), shape.decay());
    }

    // TOPK.LIST key [WITHCOUNT]
    private static void list(Call call) {
        requireArity(call, call.args().count() <= 3);
        boolean counts = call.args().count() == 3;
        require(!counts || call.args().is(2, "WITHCOUNT"), "WITHCOUNT keyword expected");
        List<TopK.Entry> entries = open(call).list();
        call.reply().array(entries.size() * (counts ? 2L : 1L));
        for (TopK.Entry entry : entries) {
            call.reply().bulk(entry.name());
            if (counts) {
                call.reply().integer(entry.count());
            }
        }
    }

    // TOPK.RESERVE key k [width depth decay]
    private static void reserve(Call call) {
        boolean defaults = call.args().count() == 3;
        requireArity(call, defaults || call.args().count() == 6);
        require(call.peek(1) == Keyspace.MISSING, "TopK: key already exists");
        long k = dimension(call, 2, "k");
        TopK.Shape shape = defaults
                ? new TopK.Shape(k, TopK.DEFAULT_WIDTH, TopK.DEFAULT_DEPTH, TopK.DEFAULT_DECAY)
                : new TopK.Shape(k, dimension(call, 3, "width"), dimension(call, 4, "depth"), real(call, 5, BAD_DECAY));
        require(shape.decay() > 0 && shape.decay() <= 1, BAD_DECAY);
        TopK.create(key(call, 1, TYPE), shape);
        call.reply().ok();
    }

    private static long dimension(Call call, int i, String name) {
        return integer(call, i, 1, 0xffff_ffffL, "TopK: invalid " + name);
    }
}
