package dev.balsa.node.command.sketch;

import static dev.balsa.node.command.call.ModuleRows.existingKey;
import static dev.balsa.node.command.call.ModuleRows.indexOf;
import static dev.balsa.node.command.call.ModuleRows.integer;
import static dev.balsa.node.command.call.ModuleRows.key;
import static dev.balsa.node.command.call.ModuleRows.real;
import static dev.balsa.node.command.call.ModuleRows.require;
import static dev.balsa.node.command.call.ModuleRows.requireArity;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;
import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.type.sketch.CountMinSketch;
import dev.balsa.node.type.sketch.CountMinType;
import dev.balsa.proto.resp.Args;
import java.util.ArrayList;
import java.util.List;

/** The commands of count-min sketches. The methods are in the order of the table. */
public final class CountMinCommands {
    private static final SketchRows ROWS = new SketchRows("cms");
    public static final List<Command> TABLE = Row.table(
            ROWS.write("cms.incrby", -4, CountMinCommands::incrBy, DENYOOM)
                    .syntax("key items=(item increment:integer)...")
                    .doc("2.0.0", "O(D) for each item, D = depth", "Increases counts in a count-min sketch."),
            ROWS.read("cms.info", 2, CountMinCommands::info, FAST)
                    .syntax("key")
                    .doc("2.0.0", "O(1)", "Replies with the dimensions and the total of a count-min sketch."),
            ROWS.write("cms.initbydim", 4, CountMinCommands::initByDim, DENYOOM, FAST)
                    .syntax("key width:integer depth:integer")
                    .doc("2.0.0", "O(1)", "Creates a count-min sketch with a width and a depth."),
            ROWS.write("cms.initbyprob", 4, CountMinCommands::initByProb, DENYOOM, FAST)
                    .syntax("key error-rate:double probability:double")
                    .doc("2.0.0", "O(1)", "Creates a count-min sketch for an error and its probability."),
            ROWS.write("cms.merge", -4, CountMinCommands::merge, DENYOOM, MOVABLEKEYS)
                    .countedKeys("RO ACCESS", 2)
                    .syntax("destination:key numkeys:integer source:key@1... [WEIGHTS weight:integer...]")
                    .doc("2.0.0", "O(N), N = counters", "Stores the weighted sum of count-min sketches."),
            ROWS.read("cms.query", -3, CountMinCommands::query)
                    .syntax("key item...")
                    .doc("2.0.0", "O(D) for each item, D = depth", "Estimates counts from a count-min sketch."));

    private static final ModuleType TYPE = ModuleTypes.of(CountMinType.class);

    private CountMinCommands() {}

    private static CountMinSketch open(Call call, int i) {
        return new CountMinSketch(existingKey(call, i, TYPE, "CMS: key does not exist"));
    }

    private static ModuleKey newKey(Call call) {
        require(call.peek(1) == Keyspace.MISSING, "CMS: key already exists");
        return key(call, 1, TYPE);
    }

    // CMS.INCRBY key item increment [item increment ...]
    private static void incrBy(Call call) {
        requireArity(call, call.args().count() % 2 == 0);
        CountMinSketch sketch = open(call, 1);
        long[] increments = new long[call.args().count() / 2 - 1];
        for (int i = 0; i < increments.length; i++) {
            increments[i] = integer(call, 3 + 2 * i, "CMS: Cannot parse number");
            require(increments[i] >= 0, "CMS: Number cannot be negative");
        }
        call.reply().array(increments.length);
        for (int i = 0; i < increments.length; i++) {
            long count = sketch.add(Items.at(call, 2 + 2 * i), increments[i]);
            if (count == CountMinSketch.COUNTER_MAX) {
                call.reply().error("CMS: INCRBY overflow");
            } else {
                call.reply().integer(count);
            }
        }
    }

    // CMS.INFO key
    private static void info(Call call) {
        CountMinSketch sketch = open(call, 1);
        Items.replyInfo(call, List.of("width", "depth", "count"), sketch.width(), sketch.depth(), sketch.total());
    }

    // CMS.INITBYDIM key width depth
    private static void initByDim(Call call) {
        CountMinSketch.create(
                newKey(call),
                integer(call, 2, 1, Long.MAX_VALUE, "CMS: invalid width"),
                integer(call, 3, 1, Long.MAX_VALUE, "CMS: invalid depth"));
        call.reply().ok();
    }

    // CMS.INITBYPROB key error probability
    private static void initByProb(Call call) {
        CountMinSketch.create(
                newKey(call),
                share(call, 2, "CMS: invalid overestimation value"),
                share(call, 3, "CMS: invalid prob value"));
        call.reply().ok();
    }

    private static double share(Call call, int i, String error) {
        double value = real(call, i, error);
        require(value > 0 && value < 1, error);
        return value;
    }

    // CMS.MERGE destination numkeys source [source ...] [WEIGHTS weight [weight ...]]
    private static void merge(Call call) {
        Args args = call.args();
        CountMinSketch destination = open(call, 1);
        long count = integer(call, 2, "CMS: invalid numkeys");
        require(count > 0, "CMS: Number of keys must be positive");
        int keyword = indexOf(call, 3, "WEIGHTS");
        require(keyword != 0 || count == args.count() - 3, "CMS: wrong number of keys");
        require(
                keyword == 0 || count == keyword - 3 && count == args.count() - keyword - 1,
                "CMS: wrong number of keys/weights");
        List<CountMinSketch> sources = new ArrayList<>();
        long[] weights = new long[(int) count];
        for (int i = 0; i < count; i++) {
            weights[i] = keyword == 0 ? 1 : integer(call, keyword + 1 + i, "CMS: invalid weight value");
            sources.add(args.same(1, 3 + i) ? destination : open(call, 3 + i));
        }
        destination.merge(sources, weights);
        call.reply().ok();
    }

    // CMS.QUERY key item [item ...]
    private static void query(Call call) {
        CountMinSketch sketch = open(call, 1);
        Items.replyEach(call, 2, i -> call.reply().integer(sketch.count(Items.at(call, i))));
    }
}
