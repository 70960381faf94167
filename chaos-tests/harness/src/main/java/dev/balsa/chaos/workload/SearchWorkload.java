package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.check.FreshSearches;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Transactions raise an indexed number in two hashes of different groups, and searches ask for the higher numbers. Some
 * searches use an index that they have just created.
 */
final class SearchWorkload implements Workload {
    private static final int PAIRS = 8;
    private static final String INDEX = "levels";
    private static final int SEARCHES_PER_NEW_INDEX = 30;
    /** Writes documents that match no search, so that building an index takes a noticeable time. */
    private static final String BALLAST = "for i = 1, 400 do redis.call('HSET', KEYS[1] .. i, 'n', 0) end";

    private long raised;

    @Override
    public List<Operation> first() {
        return List.of(new Operation("create", Value.nil(), client -> {
            if (!client.read("FT._LIST").asList().contains(Value.word(INDEX))) {
                create(client, INDEX);
            }
            for (String tag : List.of("a", "b", "c")) {
                client.write("EVAL", BALLAST, "1", "level:{" + tag + "}");
            }
            return Value.nil();
        }));
    }

    private static void create(Client client, String index) throws IOException, Refused {
        client.write("FT.CREATE", index, "PREFIX", "1", "level:", "SCHEMA", "n", "NUMERIC");
    }

    @Override
    public Operation next(Random random, int number) {
        if (random.nextBoolean()) {
            long least = Math.max(1, raised / PAIRS + random.nextInt(-4, 3));
            return random.nextInt(SEARCHES_PER_NEW_INDEX) > 0
                    ? search(least)
                    : searchNewIndex(INDEX + "-" + random.nextLong(Long.MAX_VALUE), least);
        }
        int pair = random.nextInt(PAIRS);
        return new Operation("raise", Value.of(pair), client -> {
            client.read("MULTI");
            client.read("HINCRBY", "level:" + 2 * pair, "n", "1");
            client.read("HINCRBY", "level:" + (2 * pair + 1), "n", "1");
            return Value.vector(
                    Value.of(pair),
                    Client.numbers(client.write("EXEC")).asList().getFirst());
        });
    }

    private static Operation search(long least) {
        return new Operation("search", Value.of(least), client -> matches(client, INDEX, least));
    }

    private static Operation searchNewIndex(String index, long least) {
        return new Operation("search", Value.of(least), client -> {
            create(client, index);
            Value matches = matches(client, index, least);
            client.write("FT.DROPINDEX", index);
            return matches;
        });
    }

    private static Value matches(Client client, String index, long least) throws IOException, Refused {
        List<Value> reply = client.read("FT.SEARCH", index, "@n:[" + least + " +inf]", "LIMIT", "0", "100")
                .asList();
        List<Value> found = new ArrayList<>();
        for (int i = 1; i < reply.size(); i += 2) {
            found.add(Value.numbers(List.of(
                    Long.parseLong(reply.get(i).asText().substring("level:".length())),
                    Client.number(reply.get(i + 1).asList().getLast(), 0))));
        }
        return Value.vector(Value.of(least), Value.vector(found));
    }

    @Override
    public void onCompletion(Operation operation, Op.Type outcome) {
        raised += operation.f().equals("raise") && outcome == Op.Type.OK ? 1 : 0;
    }

    @Override
    public List<Operation> last() {
        return List.of(search(1));
    }

    @Override
    public Checker checker() {
        return new FreshSearches();
    }
}
