package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.check.KnownContent;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.history.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * About 17 MB of strings, hashes, a long list and a long stream, for the disk tier to move. The content of each item
 * follows from its name, and writes store the same content again, so every read has one correct reply. Stateless.
 */
final class FillerWorkload implements Workload {
    private static final int STRINGS = 8_000;
    private static final int HASHES = 200;
    private static final int FIELDS = 5;
    /** The length of the list, and that of the stream. */
    private static final int ELEMENTS = 4_000;

    /** Encoded in Base64, these take 1 KiB. */
    private static final int RANDOM_BYTES = 768;

    private static final int BATCH = 100;
    private static final int RANGE = 20;
    private static final String LIST = "filler:list";
    private static final String STREAM = "filler:stream";

    // The setup is retried, so each batch is appended only at its own position.
    private static final String PUSH = "if redis.call('llen', KEYS[1]) == tonumber(ARGV[1]) then"
            + " redis.call('rpush', KEYS[1], unpack(ARGV, 2)) end";
    private static final String ADD = "if redis.call('xlen', KEYS[1]) == tonumber(ARGV[1]) then for i = 2, #ARGV do"
            + " redis.call('xadd', KEYS[1], '1-' .. (ARGV[1] + i - 2), 'item', ARGV[i]) end end";

    /** The strings of a batch share a slot. */
    private static String string(int number) {
        return "{filler:" + number / BATCH + "}:" + number;
    }

    private static String hash(int number) {
        return "filler:hash:" + number;
    }

    /** Returns random text, so that compression does not keep the files of the tier small. */
    private static String content(String key, int index) {
        byte[] bytes = new byte[RANDOM_BYTES];
        new Random((long) key.hashCode() << Integer.SIZE ^ key.hashCode() * 31L + index).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static Stream<String> contents(String key, int from, int count) {
        return IntStream.range(from, from + count).mapToObj(index -> content(key, index));
    }

    private static Stream<Operation> batches(int items, IntFunction<Operation> from) {
        return IntStream.range(0, items / BATCH).mapToObj(batch -> from.apply(batch * BATCH));
    }

    private static String[] command(Stream<String> arguments, String... start) {
        return Stream.concat(Stream.of(start), arguments).toArray(String[]::new);
    }

    // -- writes -------------------------------------------------------------------------------------------------------

    @Override
    public List<Operation> first() {
        return Stream.of(
                        batches(STRINGS, from -> setStrings(from, BATCH)),
                        IntStream.range(0, HASHES).mapToObj(number -> setFields(hash(number), FIELDS)),
                        batches(ELEMENTS, from -> append(PUSH, LIST, from)),
                        batches(ELEMENTS, from -> append(ADD, STREAM, from)))
                .flatMap(operations -> operations)
                .toList();
    }

    private static Operation write(String key, String... command) {
        return new Operation("write", Value.text(key), client -> {
            client.write(command);
            return Value.text(key);
        });
    }

    private static Operation setStrings(int from, int count) {
        Stream<String> pairs = IntStream.range(from, from + count)
                .mapToObj(FillerWorkload::string)
                .flatMap(key -> Stream.of(key, content(key, 0)));
        return write(string(from), command(pairs, "MSET"));
    }

    private static Operation setFields(String key, int count) {
        Stream<String> pairs =
                IntStream.range(0, count).boxed().flatMap(field -> Stream.of("f" + field, content(key, field)));
        return write(key, command(pairs, "HSET", key));
    }

    private static Operation append(String script, String key, int from) {
        return write(key, command(contents(key, from, BATCH), "EVAL", script, "1", key, Integer.toString(from)));
    }

    @Override
    public Operation next(Random random, int number) {
        int string = random.nextInt(STRINGS);
        String key = string(string);
        String hash = hash(random.nextInt(HASHES));
        int index = random.nextInt(ELEMENTS - RANGE + 1);
        // Each write but the first makes every replica load the value.
        return switch (random.nextInt(10)) {
            case 0 -> setStrings(string, 1);
            case 1 -> write(key, "SETRANGE", key, "0", content(key, 0).substring(0, RANGE));
            case 2 -> setFields(hash, 1);
            case 3 -> write(LIST, "LSET", LIST, Integer.toString(index), content(LIST, index));
            case 4 -> readHash(hash);
            case 5 -> readList(index, RANGE);
            case 6 -> readStream(index, RANGE);
            default -> readStrings(string, 1);
        };
    }

    // -- reads --------------------------------------------------------------------------------------------------------

    @FunctionalInterface
    private interface Reading {
        List<Value> from(Client client) throws IOException, Refused;
    }

    /** The history gets only the positions that differ, because the replies would not fit in memory. */
    private static Operation read(String key, Stream<String> contents, Reading reading) {
        List<Value> expected = contents.map(Value::text).toList();
        return new Operation(KnownContent.READ, Value.vector(Value.text(key), Value.nil()), client -> {
            List<Value> found = reading.from(client);
            List<Long> wrong = new ArrayList<>();
            for (int i = 0; i < Math.max(found.size(), expected.size()); i++) {
                if (i >= found.size() || i >= expected.size() || !found.get(i).equals(expected.get(i))) {
                    wrong.add((long) i);
                }
            }
            return Value.vector(Value.text(key), Value.numbers(wrong));
        });
    }

    private static Operation readStrings(int from, int count) {
        List<String> keys = IntStream.range(from, from + count)
                .mapToObj(FillerWorkload::string)
                .toList();
        return read(
                keys.getFirst(),
                keys.stream().map(key -> content(key, 0)),
                client -> client.read(command(keys.stream(), "MGET")).asList());
    }

    private static Operation readHash(String key) {
        String[] command = command(IntStream.range(0, FIELDS).mapToObj(field -> "f" + field), "HMGET", key);
        return read(
                key, contents(key, 0, FIELDS), client -> client.read(command).asList());
    }

    private static Operation readList(int from, int count) {
        return read(
                LIST + " from " + from,
                contents(LIST, from, count),
                client -> client.read("LRANGE", LIST, Integer.toString(from), Integer.toString(from + count - 1))
                        .asList());
    }

    private static Operation readStream(int from, int count) {
        return read(
                STREAM + " from " + from,
                contents(STREAM, from, count),
                client -> client.read("XRANGE", STREAM, "1-" + from, "1-" + (from + count - 1)).asList().stream()
                        .map(entry -> entry.asList().getLast().asList().getLast())
                        .toList());
    }

    @Override
    public List<Operation> last() {
        return Stream.of(
                        batches(STRINGS, from -> readStrings(from, BATCH)),
                        IntStream.range(0, HASHES).mapToObj(number -> readHash(hash(number))),
                        batches(ELEMENTS, from -> readList(from, BATCH)),
                        batches(ELEMENTS, from -> readStream(from, BATCH)))
                .flatMap(operations -> operations)
                .toList();
    }

    @Override
    public Checker checker() {
        return new KnownContent();
    }
}
