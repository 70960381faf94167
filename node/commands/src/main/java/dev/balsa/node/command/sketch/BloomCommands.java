package dev.balsa.node.command.sketch;

import static dev.balsa.node.command.call.ModuleRows.existingKey;
import static dev.balsa.node.command.call.ModuleRows.indexOf;
import static dev.balsa.node.command.call.ModuleRows.integer;
import static dev.balsa.node.command.call.ModuleRows.key;
import static dev.balsa.node.command.call.ModuleRows.keyIfPresent;
import static dev.balsa.node.command.call.ModuleRows.real;
import static dev.balsa.node.command.call.ModuleRows.require;
import static dev.balsa.node.command.call.ModuleRows.requireArity;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.lua.value.Numbers;
import dev.balsa.node.type.sketch.BloomFilter;
import dev.balsa.node.type.sketch.BloomType;
import dev.balsa.node.type.sketch.Chunk;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The commands of Bloom filters. The methods are in the order of the table. */
public final class BloomCommands {
    private static final SketchRows ROWS = new SketchRows("bf");
    public static final List<Command> TABLE = Row.table(
            ROWS.write("bf.add", 3, BloomCommands::add, CommandFlag.DENYOOM)
                    .syntax("key item")
                    .doc("1.0.0", "O(K), K = hash functions", "Adds an item to a Bloom filter."),
            ROWS.read("bf.card", 2, BloomCommands::card, CommandFlag.FAST)
                    .syntax("key")
                    .doc("2.4.4", "O(1)", "Replies with the number of items in a Bloom filter."),
            ROWS.read("bf.debug", 2, BloomCommands::debug, CommandFlag.FAST)
                    .syntax("key")
                    .doc("1.0.0", "O(L), L = layers", "Describes the layers of a Bloom filter."),
            ROWS.read("bf.exists", 3, call -> exists(call, false), CommandFlag.FAST)
                    .syntax("key item")
                    .doc("1.0.0", "O(K), K = hash functions", "Tests whether a Bloom filter may have an item."),
            ROWS.read("bf.info", -2, BloomCommands::info, CommandFlag.FAST)
                    .syntax("key [field=(CAPACITY | SIZE | FILTERS | ITEMS | EXPANSION)]")
                    .doc("1.0.0", "O(L), L = layers", "Replies with the dimensions of a Bloom filter."),
            ROWS.write("bf.insert", -4, BloomCommands::insert, CommandFlag.DENYOOM)
                    .syntax("key [CAPACITY capacity:integer] [ERROR error-rate:double] [EXPANSION expansion:integer]"
                            + " [NOCREATE] [NONSCALING] ITEMS item...")
                    .doc("1.0.0", "O(K) for each item", "Adds items to a Bloom filter, which it creates with options."),
            ROWS.write("bf.loadchunk", 4, BloomCommands::loadChunk, CommandFlag.DENYOOM)
                    .syntax("key iterator:integer data")
                    .doc("1.0.0", "O(N), N = bytes", "Restores a part of a Bloom filter that BF.SCANDUMP has saved."),
            ROWS.write("bf.madd", -3, call -> addAll(call, openOrCreate(call), 2), CommandFlag.DENYOOM)
                    .syntax("key item...")
                    .doc("1.0.0", "O(K) for each item", "Adds items to a Bloom filter."),
            ROWS.read("bf.mexists", -3, call -> exists(call, true), CommandFlag.FAST)
                    .syntax("key item...")
                    .doc("1.0.0", "O(K) for each item", "Tests whether a Bloom filter may have each of some items."),
            ROWS.write("bf.reserve", -4, BloomCommands::reserve, CommandFlag.DENYOOM)
                    .syntax("key error-rate:double capacity:integer [EXPANSION expansion:integer] [NONSCALING]")
                    .doc("1.0.0", "O(1)", "Creates an empty Bloom filter."),
            ROWS.read("bf.scandump", 3, BloomCommands::scanDump, CommandFlag.FAST)
                    .syntax("key iterator:integer")
                    .doc("1.0.0", "O(N), N = bytes", "Replies with the next part of a Bloom filter."));

    private static final ModuleType TYPE = ModuleTypes.of(BloomType.class);
    private static final List<String> FIELDS = List.of("CAPACITY", "SIZE", "FILTERS", "ITEMS", "EXPANSION");
    private static final List<String> NAMES =
            List.of("Capacity", "Size", "Number of filters", "Number of items inserted", "Expansion rate");

    private BloomCommands() {}

    private static BloomFilter open(Call call) {
        return new BloomFilter(existingKey(call, 1, TYPE, Items.NOT_FOUND));
    }

    private static BloomFilter openOrCreate(Call call) {
        ModuleKey key = key(call, 1, TYPE);
        return key.exists()
                ? new BloomFilter(key)
                : BloomFilter.create(
                        key,
                        BloomFilter.DEFAULT_CAPACITY,
                        BloomFilter.DEFAULT_ERROR_RATE,
                        BloomFilter.DEFAULT_EXPANSION,
                        true);
    }

    // BF.ADD key item
    private static void add(Call call) {
        call.reply().bool(openOrCreate(call).add(Items.at(call, 2)));
    }

    /** A full filter ends the array early, with the error as its last element. */
    private static void addAll(Call call, BloomFilter filter, int from) {
        int mark = call.reply().arrayLater();
        int i = from;
        try {
            while (i < call.args().count()) {
                call.reply().bool(filter.add(Items.at(call, i++)));
            }
        } catch (ModuleException full) {
            call.refuse(full);
        }
        call.reply().arrayLength(mark, i - from);
    }

    // BF.CARD key
    private static void card(Call call) {
        ModuleKey key = key(call, 1, TYPE);
        call.reply().integer(key.exists() ? new BloomFilter(key).items() : 0);
    }

    // BF.DEBUG key
    private static void debug(Call call) {
        BloomFilter filter = open(call);
        List<BloomFilter.Layer> layers = filter.layers();
        call.reply().array(1 + layers.size());
        call.reply().bulk("size:" + filter.items());
        for (BloomFilter.Layer layer : layers) {
            call.reply()
                    .bulk("bytes:" + layer.bytes() + " bits:" + layer.bits() + " hashes:" + layer.hashes()
                            + " hashwidth:64 capacity:" + layer.capacity() + " size:" + layer.items()
                            + " ratio:" + Numbers.general(layer.error(), 6, false));
        }
    }

    // BF.EXISTS key item; BF.MEXISTS key item [item ...]
    private static void exists(Call call, boolean several) {
        ModuleKey key = keyIfPresent(call, 1, TYPE);
        Items.replyContained(call, several, key == null ? _ -> false : new BloomFilter(key)::contains);
    }

    // BF.INFO key [CAPACITY | SIZE | FILTERS | ITEMS | EXPANSION]
    private static void info(Call call) {
        requireArity(call, call.args().count() <= 3);
        BloomFilter filter = open(call);
        List<BloomFilter.Layer> layers = filter.layers();
        @Nullable
        Number[] values = {
            layers.stream().mapToLong(BloomFilter.Layer::capacity).sum(),
            filter.reportedBytes(),
            layers.size(),
            filter.items(),
            filter.scales() ? filter.growth() : null
        };
        if (call.args().count() == 2) {
            Items.replyInfo(call, NAMES, values);
            return;
        }
        int field = FIELDS.indexOf(call.args().text(2).toUpperCase(Locale.ROOT));
        require(field >= 0, "Invalid information value");
        if (call.reply().protocol() == 2) {
            call.reply().array(1);
        } else {
            call.reply().map(1);
            call.reply().simple(NAMES.get(field));
        }
        Items.reply(call, values[field]);
    }

    // BF.INSERT key [CAPACITY n] [ERROR rate] [EXPANSION n] [NOCREATE] [NONSCALING] ITEMS item [item ...]
    private static void insert(Call call) {
        Args args = call.args();
        long capacity = BloomFilter.DEFAULT_CAPACITY;
        double errorRate = BloomFilter.DEFAULT_ERROR_RATE;
        long expansion = BloomFilter.DEFAULT_EXPANSION;
        boolean creates = true;
        boolean scales = true;
        int i = 2;
        for (; i < args.count() - 1 && !args.is(i, "ITEMS"); i++) {
            if (args.is(i, "CAPACITY")) {
                capacity = integer(call, ++i, 1, Items.CAPACITY_MAX, "Bad capacity");
            } else if (args.is(i, "ERROR")) {
                errorRate = real(call, ++i, "Bad error rate");
                require(errorRate > 0 && errorRate < 1, "Bad error rate");
            } else if (args.is(i, "EXPANSION")) {
                expansion = integer(call, ++i, 0, Items.EXPANSION_MAX, "Bad expansion");
            } else {
                require(args.is(i, "NOCREATE") || args.is(i, "NONSCALING"), Items.UNKNOWN_ARGUMENT);
                creates &= !args.is(i, "NOCREATE");
                scales &= !args.is(i, "NONSCALING");
            }
        }
        requireArity(call, i < args.count() - 1);
        ModuleKey key = key(call, 1, TYPE);
        require(key.exists() || creates, Items.NOT_FOUND);
        addAll(
                call,
                key.exists()
                        ? new BloomFilter(key)
                        : BloomFilter.create(key, capacity, errorRate, expansion, scales && expansion > 0),
                i + 1);
    }

    // BF.LOADCHUNK key iterator data
    private static void loadChunk(Call call) {
        Chunk chunk = new Chunk(
                integer(call, 2, "ERR Second argument must be numeric"),
                call.args().copy(3));
        ModuleKey key = key(call, 1, TYPE);
        if (key.exists()) {
            BloomType.load(new BloomFilter(key), chunk);
        } else {
            require(chunk.iterator() == Chunk.HEADER, Items.NOT_FOUND);
            BloomType.loadHeader(key, chunk.bytes());
        }
        call.reply().ok();
    }

    // BF.RESERVE key error-rate capacity [EXPANSION expansion] [NONSCALING]
    private static void reserve(Call call) {
        requireArity(call, call.args().count() <= 7);
        double errorRate = real(call, 2, "ERR bad error rate");
        require(errorRate > 0 && errorRate < 1, "ERR error rate must be in the range (0.000000, 1.000000)");
        long capacity = integer(call, 3, "ERR bad capacity");
        require(
                capacity >= 1 && capacity <= Items.CAPACITY_MAX,
                "ERR capacity must be in the range [1, " + Items.CAPACITY_MAX + "]");
        boolean scales = indexOf(call, 4, "NONSCALING") == 0;
        int option = indexOf(call, 4, "EXPANSION");
        require(option < call.args().count() - 1, "ERR no expansion");
        long expansion = option == 0 ? BloomFilter.DEFAULT_EXPANSION : integer(call, option + 1, "ERR bad expansion");
        require(scales || option == 0 || expansion == 0, "Nonscaling filters cannot expand");
        require(
                expansion >= 0 && expansion <= Items.EXPANSION_MAX,
                "ERR expansion must be in the range [0, " + Items.EXPANSION_MAX + "]");
        ModuleKey key = key(call, 1, TYPE);
        require(!key.exists(), Items.EXISTS);
        BloomFilter _ = BloomFilter.create(key, capacity, errorRate, expansion, scales && expansion > 0);
        call.reply().ok();
    }

    // BF.SCANDUMP key iterator
    private static void scanDump(Call call) {
        Chunk chunk = BloomType.dump(open(call), integer(call, 2, "Second argument must be numeric"));
        call.reply().array(2);
        call.reply().integer(chunk == null ? 0 : chunk.iterator());
        call.reply().bulk(chunk == null ? new byte[0] : chunk.bytes());
    }
}
