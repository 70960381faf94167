package dev.balsa.node.command.sketch;

import static dev.balsa.node.command.call.ModuleRows.existingKey;
import static dev.balsa.node.command.call.ModuleRows.indexOf;
import static dev.balsa.node.command.call.ModuleRows.integer;
import static dev.balsa.node.command.call.ModuleRows.key;
import static dev.balsa.node.command.call.ModuleRows.keyIfPresent;
import static dev.balsa.node.command.call.ModuleRows.require;
import static dev.balsa.node.command.call.ModuleRows.requireArity;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.type.sketch.Chunk;
import dev.balsa.node.type.sketch.CuckooFilter;
import dev.balsa.node.type.sketch.CuckooType;
import dev.balsa.node.type.sketch.Item;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** The commands of cuckoo filters. The methods are in the order of the table. */
public final class CuckooCommands {
    private static final SketchRows ROWS = new SketchRows("cf");
    private static final String INSERT_SYNTAX = "key [CAPACITY capacity:integer] [NOCREATE] ITEMS item...";

    public static final List<Command> TABLE = Row.table(
            ROWS.write("cf.add", 3, call -> add(call, false), DENYOOM)
                    .syntax("key item")
                    .doc("1.0.0", "O(L + I), L = layers, I = iterations", "Adds an item to a cuckoo filter."),
            ROWS.write("cf.addnx", 3, call -> add(call, true), DENYOOM)
                    .syntax("key item")
                    .doc("1.0.0", "O(L + I)", "Adds an item to a cuckoo filter unless it seems to be present."),
            ROWS.write("cf.compact", 2, CuckooCommands::compact)
                    .syntax("key")
                    .doc("1.0.0", "O(N), N = bytes", "Moves the items of a cuckoo filter into fewer layers."),
            ROWS.read("cf.count", 3, CuckooCommands::count, CommandFlag.FAST)
                    .syntax("key item")
                    .doc("1.0.0", "O(L), L = layers", "Estimates how often an item is in a cuckoo filter."),
            ROWS.read("cf.debug", 2, CuckooCommands::debug, CommandFlag.FAST)
                    .syntax("key")
                    .doc("1.0.0", "O(1)", "Describes a cuckoo filter in one line."),
            ROWS.write("cf.del", 3, CuckooCommands::del, CommandFlag.FAST)
                    .syntax("key item")
                    .doc("1.0.0", "O(L), L = layers", "Removes one occurrence of an item from a cuckoo filter."),
            ROWS.read("cf.exists", 3, call -> exists(call, false), CommandFlag.FAST)
                    .syntax("key item")
                    .doc("1.0.0", "O(L), L = layers", "Tests whether a cuckoo filter may have an item."),
            ROWS.read("cf.info", 2, CuckooCommands::info, CommandFlag.FAST)
                    .syntax("key")
                    .doc("1.0.0", "O(1)", "Replies with the dimensions of a cuckoo filter."),
            ROWS.write("cf.insert", -4, call -> insert(call, false), DENYOOM)
                    .syntax(INSERT_SYNTAX)
                    .doc("1.0.0", "O(L + I) for each item", "Adds items to a cuckoo filter."),
            ROWS.write("cf.insertnx", -4, call -> insert(call, true), DENYOOM)
                    .syntax(INSERT_SYNTAX)
                    .doc("1.0.0", "O(L + I) for each item", "Adds the items that a cuckoo filter does not have."),
            ROWS.write("cf.loadchunk", 4, CuckooCommands::loadChunk, DENYOOM)
                    .syntax("key iterator:integer data")
                    .doc("1.0.0", "O(N), N = bytes", "Restores a part of a cuckoo filter that CF.SCANDUMP has saved."),
            ROWS.read("cf.mexists", -3, call -> exists(call, true), CommandFlag.FAST)
                    .syntax("key item...")
                    .doc("1.0.0", "O(L) for each item", "Tests whether a cuckoo filter may have each of some items."),
            ROWS.write("cf.reserve", -3, CuckooCommands::reserve, DENYOOM)
                    .syntax("key capacity:integer [BUCKETSIZE size:integer] [MAXITERATIONS iterations:integer]"
                            + " [EXPANSION expansion:integer]")
                    .doc("1.0.0", "O(1)", "Creates an empty cuckoo filter."),
            ROWS.read("cf.scandump", 3, CuckooCommands::scanDump, CommandFlag.FAST)
                    .syntax("key iterator:integer")
                    .doc("1.0.0", "O(N), N = bytes", "Replies with the next part of a cuckoo filter."));

    private static final ModuleType TYPE = ModuleTypes.of(CuckooType.class);
    private static final String BAD_CAPACITY = "Bad capacity";
    private static final String INVALID_POSITION = "Invalid position";

    private CuckooCommands() {}

    private static CuckooFilter open(Call call) {
        return new CuckooFilter(existingKey(call, 1, TYPE, Items.NOT_FOUND));
    }

    /** @param missing the error if the key does not hold a cuckoo filter, whatever else it holds */
    private static CuckooFilter open(Call call, String missing) {
        ModuleKey key = keyIfPresent(call, 1, TYPE);
        if (key == null) {
            throw new ModuleException(missing);
        }
        return new CuckooFilter(key);
    }

    private static CuckooFilter openForAdding(Call call, long capacity, boolean creates) {
        ModuleKey key = key(call, 1, TYPE);
        require(key.exists() || creates, Items.NOT_FOUND);
        CuckooFilter filter = key.exists()
                ? new CuckooFilter(key)
                : CuckooFilter.create(
                        key,
                        CuckooFilter.Shape.of(
                                capacity,
                                CuckooFilter.DEFAULT_BUCKET_SIZE,
                                CuckooFilter.DEFAULT_ITERATIONS,
                                CuckooFilter.DEFAULT_EXPANSION));
        require(filter.layers() < CuckooFilter.LAYERS_MAX, "Maximum expansions reached");
        return filter;
    }

    /** Returns 1 if the item was added, 0 if it is present, and -1 if the filter is full. */
    private static int add(CuckooFilter filter, Item item, boolean onlyNew) {
        return onlyNew && filter.contains(item) ? 0 : filter.add(item) ? 1 : -1;
    }

    // CF.ADD key item; CF.ADDNX key item
    private static void add(Call call, boolean onlyNew) {
        int outcome = add(openForAdding(call, CuckooFilter.DEFAULT_CAPACITY, true), Items.at(call, 2), onlyNew);
        require(outcome >= 0, "Filter is full");
        call.reply().bool(outcome > 0);
    }

    // CF.COMPACT key
    private static void compact(Call call) {
        open(call, "Cuckoo filter was not found").compact(true);
        call.reply().ok();
    }

    // CF.COUNT key item
    private static void count(Call call) {
        ModuleKey key = keyIfPresent(call, 1, TYPE);
        call.reply().integer(key == null ? 0 : new CuckooFilter(key).count(Items.at(call, 2)));
    }

    // CF.DEBUG key
    private static void debug(Call call) {
        CuckooFilter filter = open(call);
        CuckooFilter.Shape shape = filter.shape();
        call.reply()
                .bulk("bktsize:" + shape.bucketSize() + " buckets:" + shape.buckets() + " items:" + filter.items()
                        + " deletes:" + filter.deletions() + " filters:" + filter.layers()
                        + " max_iterations:" + shape.iterations() + " expansion:" + shape.expansion());
    }

    // CF.DEL key item
    private static void del(Call call) {
        call.reply().bool(open(call, "Not found").remove(Items.at(call, 2)));
    }

    // CF.EXISTS key item; CF.MEXISTS key item [item ...]
    private static void exists(Call call, boolean several) {
        ModuleKey key = keyIfPresent(call, 1, TYPE);
        Items.replyContained(call, several, key == null ? _ -> false : new CuckooFilter(key)::contains);
    }

    // CF.INFO key
    private static void info(Call call) {
        CuckooFilter filter = open(call);
        CuckooFilter.Shape shape = filter.shape();
        Items.replyInfo(
                call,
                List.of(
                        "Size",
                        "Number of buckets",
                        "Number of filters",
                        "Number of items inserted",
                        "Number of items deleted",
                        "Bucket size",
                        "Expansion rate",
                        "Max iterations"),
                filter.reportedBytes(),
                shape.buckets(),
                filter.layers(),
                filter.items(),
                filter.deletions(),
                shape.bucketSize(),
                shape.expansion(),
                shape.iterations());
    }

    // CF.INSERT key [CAPACITY capacity] [NOCREATE] ITEMS item [item ...]; CF.INSERTNX likewise
    private static void insert(Call call, boolean onlyNew) {
        Args args = call.args();
        long capacity = CuckooFilter.DEFAULT_CAPACITY;
        boolean creates = true;
        int i = 2;
        for (; i < args.count() - 1 && !args.is(i, "ITEMS"); i++) {
            if (args.is(i, "CAPACITY")) {
                capacity = integer(call, ++i, BAD_CAPACITY);
                require(
                        capacity >= 2 * CuckooFilter.DEFAULT_BUCKET_SIZE && capacity <= Items.CAPACITY_MAX,
                        "Capacity must be in the range [cf-bucket-size * 2, " + Items.CAPACITY_MAX + "]");
            } else {
                require(args.is(i, "NOCREATE"), Items.UNKNOWN_ARGUMENT);
                creates = false;
            }
        }
        requireArity(call, i < args.count() - 1);
        CuckooFilter filter = openForAdding(call, capacity, creates);
        Items.replyEach(call, i + 1, at -> {
            int outcome = add(filter, Items.at(call, at), onlyNew);
            if (onlyNew || call.reply().protocol() == 2) {
                call.reply().integer(outcome);
            } else {
                call.reply().bool(outcome > 0);
            }
        });
    }

    // CF.LOADCHUNK key iterator data
    private static void loadChunk(Call call) {
        Chunk chunk = new Chunk(integer(call, 2, INVALID_POSITION), call.args().copy(3));
        require(chunk.iterator() != 0, INVALID_POSITION);
        if (chunk.iterator() == Chunk.HEADER) {
            ModuleKey key = key(call, 1, TYPE);
            require(!key.exists(), Items.EXISTS);
            CuckooType.loadHeader(key, chunk.bytes());
        } else {
            CuckooType.load(open(call), chunk);
        }
        call.reply().ok();
    }

    // CF.RESERVE key capacity [BUCKETSIZE size] [MAXITERATIONS iterations] [EXPANSION expansion]
    private static void reserve(Call call) {
        requireArity(call, call.args().count() % 2 == 1);
        long capacity = integer(call, 2, BAD_CAPACITY);
        int iterations = option(call, "MAXITERATIONS", 1, 0xffff, CuckooFilter.DEFAULT_ITERATIONS);
        int bucketSize = option(call, "BUCKETSIZE", 1, 0xff, CuckooFilter.DEFAULT_BUCKET_SIZE);
        int expansion = option(call, "EXPANSION", 0, Items.EXPANSION_MAX, CuckooFilter.DEFAULT_EXPANSION);
        require(
                capacity >= 2L * bucketSize && capacity <= Items.CAPACITY_MAX,
                "Capacity must be in the range [2 * BUCKETSIZE, " + Items.CAPACITY_MAX + "]");
        ModuleKey key = key(call, 1, TYPE);
        require(!key.exists(), Items.EXISTS);
        CuckooFilter _ = CuckooFilter.create(key, CuckooFilter.Shape.of(capacity, bucketSize, iterations, expansion));
        call.reply().ok();
    }

    private static int option(Call call, String name, long least, long most, int otherwise) {
        int at = indexOf(call, 3, name);
        require(at < call.args().count() - 1, "Couldn't parse " + name);
        long value = at == 0 ? otherwise : integer(call, at + 1, "Couldn't parse " + name);
        require(value >= least && value <= most, name + ": value must be in the range [" + least + ", " + most + "]");
        return (int) value;
    }

    // CF.SCANDUMP key iterator
    private static void scanDump(Call call) {
        long iterator = integer(call, 2, 0, Long.MAX_VALUE, INVALID_POSITION);
        Chunk chunk = CuckooType.dump(open(call), iterator);
        call.reply().array(2);
        call.reply().integer(chunk == null ? 0 : chunk.iterator());
        if (chunk == null) {
            call.reply().nil();
        } else {
            call.reply().bulk(chunk.bytes());
        }
    }
}
