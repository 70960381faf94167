package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Database;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Compares random JSON commands with {@link JsonModel}. The documents grow and shrink across the size at which values
 * become trees. Snapshots are open meanwhile, and freed memory is overwritten at once. -Dbalsa.seed=... replays a run.
 */
@Integration
class JsonModelTest {
    private static final int COMMANDS = Integer.getInteger("balsa.requests", 4_000);
    private static final int TEXT_MAX = 300_000;

    private final long seed = Seed.of(JsonModelTest.class);
    private final Random random = new Random(seed);
    private final JsonModel model = new JsonModel();
    private final EngineServer server = new EngineServer(1, true);

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void random_commands_have_the_replies_and_the_effects_of_the_model() throws IOException {
        server.call("JSON.SET", "d", "$", "{}");
        int large = 0;
        for (int round = 0; round < COMMANDS / 20; round++) {
            DataDigest before = digest();
            try (StateSnapshot snapshot = round % 2 == 0 ? server.state().snapshot() : null) {
                for (int i = 0; i < 20; i++) {
                    command();
                }
                assertThat(snapshot == null ? before : snapshot.digest())
                        .as("seed " + seed)
                        .isEqualTo(before);
            }
            check(model.get(List.of()), "JSON.GET", "$");
            large += checkCopy() ? 1 : 0;
            if (JsonModel.text(model.root().get()).length() > TEXT_MAX
                    || model.root().children().isEmpty()) {
                Object fresh = object(random.nextInt(600), 3);
                check(model.set(List.of(), _ -> fresh), "JSON.SET", "$", JsonModel.text(fresh));
            }
        }
        assertThat(large).as("rounds with a tree").isPositive();
        server.call("FLUSHALL");
        while (server.keyspace().reclaim(100)) {
            // Frees the rest.
        }
        assertThat(server.keyspace().usedBytes()).as("seed " + seed).isZero();
    }

    @Test
    void a_failed_command_undoes_the_changes_that_it_made_in_place() throws IOException {
        server.call("JSON.SET", "d", "$", "[" + "100,".repeat(20_000) + "100]");
        DataDigest before = digest();
        assertThat(server.call("JSON.MSET", "d", "$[9000]", "7", "d", "$[9001]", "8", "missing", "$.a", "1"))
                .isInstanceOf(Reply.Failure.class);
        assertThat(digest()).isEqualTo(before);
    }

    private DataDigest digest() {
        try (StateSnapshot snapshot = server.state().snapshot()) {
            return snapshot.digest();
        } finally {
            boolean _ = server.keyspace().reclaim(1); // Releases the view, so that changes are made in place again.
        }
    }

    /** The size that the changes have tracked must be that of the content. Returns whether the document is a tree. */
    private boolean checkCopy() throws IOException {
        Database database = server.keyspace().database(0);
        long ref = database.find(new byte[] {'d'}, 0, 1);
        boolean large = database.isLarge(ref);
        if (large) {
            assertThat(new Reply.Whole(database.large(ref).size()))
                    .as("seed " + seed)
                    .isEqualTo(server.call("JSON.DEBUG", "MEMORY", "d"));
        }
        DataDigest before = digest();
        switch (random.nextInt(8)) {
            case 0 -> server.call("RESTORE", "d", "0", ((Reply.Bulk) server.call("DUMP", "d")).bytes(), "REPLACE");
            case 1 -> {
                server.call("COPY", "d", "copy");
                server.call("RENAME", "copy", "d");
            }
            default -> server.call("JSON.MSET", "d", "$.a", "[" + "1,".repeat(9_000) + "1]", "missing", "$.a", "1");
        }
        assertThat(digest()).as("seed " + seed).isEqualTo(before);
        return large;
    }

    private void check(Reply expected, String name, Object... arguments) throws IOException {
        List<String> request = new ArrayList<>(List.of(name, "d"));
        Arrays.stream(arguments).map(String::valueOf).forEach(request::add);
        assertThat(server.call(request)).as("seed %d: %.200s", seed, request).isEqualTo(expected);
    }

    private void command() throws IOException {
        List<JsonModel.Step> path = path();
        String at = "$" + path.stream().map(String::valueOf).collect(Collectors.joining());
        boolean many = model.select(path).size() > 3;
        Object value = value(many ? 0 : 3);
        String json = JsonModel.text(value);
        int index = random.nextInt(random.nextBoolean() ? 6 : 900) * (random.nextBoolean() ? 1 : -1);
        switch (random.nextInt(14)) {
            case 0, 1, 2 -> check(model.set(path, _ -> JsonModel.copy(value)), "JSON.SET", at, json);
            case 3 -> {
                // The order in which nested matches are merged is not specified.
                Object patch = random.nextBoolean() ? value : patch(2);
                if (!patch.equals(JsonModel.NULL) && path.stream().noneMatch(JsonModel.Step::descends)) {
                    check(
                            model.set(path, old -> JsonModel.merged(old, patch)),
                            "JSON.MERGE",
                            at,
                            JsonModel.text(patch));
                }
            }
            case 4 -> check(model.delete(path), "JSON.DEL", at);
            case 5 -> {
                boolean clears = random.nextInt(4) == 0;
                check(clears ? model.clear(path) : model.get(path), clears ? "JSON.CLEAR" : "JSON.GET", at);
            }
            case 6 ->
                check(
                        model.each(path, true, String.class, (place, string) -> {
                            place.set(string + "\n");
                            return new Reply.Whole(string.length() + 1);
                        }),
                        "JSON.STRAPPEND",
                        at,
                        "\"\\n\"");
            case 7 ->
                check(
                        model.each(path, true, Boolean.class, (place, truth) -> {
                            place.set(!truth);
                            return new Reply.Whole(truth ? 0 : 1);
                        }),
                        "JSON.TOGGLE",
                        at);
            case 8 ->
                check(
                        model.each(
                                path,
                                false,
                                Map.class,
                                (_, map) -> new Reply.Elements(
                                        '*',
                                        JsonModel.map(map).keySet().stream()
                                                .<Reply>map(Reply.Bulk::new)
                                                .toList())),
                        "JSON.OBJKEYS",
                        at);
            case 9 -> increment(path, at);
            default -> changeArrays(path, at, index, value);
        }
    }

    private void increment(List<JsonModel.Step> path, String at) throws IOException {
        Reply sums = model.each(path, true, Number.class, (place, number) -> {
            place.set(number instanceof Long whole ? (Object) (whole + 70) : (Object) (number.doubleValue() + 70));
            return new Reply.Bulk(place.get().toString());
        });
        check(
                new Reply.Bulk(((Reply.Elements) sums)
                        .items().stream()
                                .map(sum -> sum instanceof Reply.Bulk(String text) ? text : "null")
                                .collect(Collectors.joining(",", "[", "]"))),
                "JSON.NUMINCRBY",
                at,
                70);
    }

    private void changeArrays(List<JsonModel.Step> path, String at, int index, Object value) throws IOException {
        String json = JsonModel.text(value);
        switch (random.nextInt(8)) {
            case 0, 1 ->
                check(
                        eachArray(path, list -> {
                            list.addAll(List.of(JsonModel.copy(value), JsonModel.copy(value)));
                            return new Reply.Whole(list.size());
                        }),
                        "JSON.ARRAPPEND",
                        at,
                        json,
                        json);
            case 2, 3, 4 ->
                check(
                        model.select(path).stream()
                                        .anyMatch(place ->
                                                place.get() instanceof List<?> list && Math.abs(index) > list.size())
                                ? new Reply.Failure("ERR index out of bounds")
                                : eachArray(path, list -> {
                                    list.add(index < 0 ? list.size() + index : index, JsonModel.copy(value));
                                    return new Reply.Whole(list.size());
                                }),
                        "JSON.ARRINSERT",
                        at,
                        index,
                        json);
            case 5 ->
                check(
                        eachArray(
                                path,
                                list -> list.isEmpty()
                                        ? new Reply.Nil('$')
                                        : new Reply.Bulk(JsonModel.text(list.remove(Math.clamp(
                                                index < 0 ? list.size() + index : index, 0, list.size() - 1))))),
                        "JSON.ARRPOP",
                        at,
                        index);
            case 6 ->
                check(
                        eachArray(path, list -> {
                            int from = Math.clamp(index < 0 ? list.size() + index : index, 0, list.size());
                            list.subList(
                                            Math.min(list.size(), Math.max(from, Math.max(0, list.size() - 3) + 1)),
                                            list.size())
                                    .clear();
                            list.subList(0, from).clear();
                            return new Reply.Whole(list.size());
                        }),
                        "JSON.ARRTRIM",
                        at,
                        index,
                        -3);
            default ->
                check(
                        model.each(path, false, List.class, (_, list) -> new Reply.Whole(list.indexOf(value))),
                        "JSON.ARRINDEX",
                        at,
                        json);
        }
    }

    private Reply eachArray(List<JsonModel.Step> path, Function<List<Object>, Reply> action) {
        // An array within a popped element is changed after the text of that element was taken, as in the product.
        return model.each(path, true, List.class, (_, list) -> action.apply(JsonModel.list(list)));
    }

    // -- random input -----------------------------------------------------------------------------------------------

    /** Follows the document for the most part, and prefers its containers. */
    private List<JsonModel.Step> path() {
        List<JsonModel.Step> path = new ArrayList<>();
        JsonModel.Place place = model.root();
        do {
            List<JsonModel.Place> children = place.children();
            if (children.isEmpty() || random.nextInt(8) == 0) {
                path.add(new JsonModel.Step(false, random.nextInt(4) > 0 ? name() : random.nextInt(6) - 3));
                break;
            }
            place = random.ints(random.nextInt(1, 30), 0, children.size())
                    .mapToObj(children::get)
                    .max(Comparator.comparing(child -> child.get() instanceof List<?> list
                            ? list.size()
                            : child.get() instanceof Map<?, ?> map ? map.size() : 0))
                    .orElseThrow();
            path.add(new JsonModel.Step(random.nextInt(25) == 0, random.nextInt(20) == 0 ? "*" : place.slot));
        } while (random.nextBoolean());
        return path;
    }

    private String name() {
        return "k" + random.nextInt(random.nextBoolean() ? 5 : 2_000) + (random.nextInt(50) == 0 ? string(300) : "");
    }

    private String string(int lengthMax) {
        return (random.nextInt(4) == 0 ? "\"a\\" : "abc").repeat(random.nextInt(lengthMax) / 3);
    }

    private Map<String, Object> object(int members, int depth) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < members; i++) {
            object.put(name(), value(members > 5 && random.nextInt(40) > 0 ? 0 : depth - 1));
        }
        return object;
    }

    /** Returns an object with many nulls, also in nested objects. */
    private Map<String, Object> patch(int depth) {
        Map<String, Object> patch = new LinkedHashMap<>();
        for (int i = 0; i < 3; i++) {
            patch.put(
                    name(),
                    random.nextInt(3) == 0
                            ? JsonModel.NULL
                            : depth > 0 && random.nextBoolean() ? patch(depth - 1) : value(0));
        }
        return patch;
    }

    private Object value(int depth) {
        int size = random.nextInt(random.nextInt(6) == 0 ? 1_500 : 5);
        return switch (random.nextInt(depth > 0 ? 10 : 5)) {
            case 0 -> random.nextInt(3) == 0 ? JsonModel.NULL : random.nextBoolean();
            case 1 -> random.nextLong() >> random.nextInt(2, 64);
            case 2 -> random.nextBoolean() ? random.nextInt(-900, 900) / 8.0 : 1 + random.nextDouble();
            case 3, 4 -> string(depth > 0 && random.nextInt(4) == 0 ? 30_000 : 40);
            case 5, 6, 7 ->
                new ArrayList<>(IntStream.range(0, size)
                        .mapToObj(_ -> value(size > 5 ? 0 : depth - 1))
                        .toList());
            default -> object(size, depth);
        };
    }
}
