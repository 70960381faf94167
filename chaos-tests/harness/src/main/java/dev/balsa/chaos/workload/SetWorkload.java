package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.check.EachKey;
import dev.balsa.chaos.check.SetMembers;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.history.Value;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;

/** SADD of numbers, each once, and SMEMBERS of the newest set. */
final class SetWorkload implements Workload {
    /** Bounds the size of a read, however long the run is. */
    private static final int MEMBERS_A_KEY = 500;

    private long value;

    @Override
    public Operation next(Random random, int number) {
        if (random.nextInt(25) == 0) {
            return read(value / MEMBERS_A_KEY);
        }
        long member = ++value;
        long key = member / MEMBERS_A_KEY;
        Value added = Value.numbers(List.of(key, member));
        return new Operation("add", added, client -> {
            client.write("SADD", "set:" + key, Long.toString(member));
            return added;
        });
    }

    private static Operation read(long key) {
        return new Operation(
                "read",
                Value.vector(Value.of(key), Value.nil()),
                client -> Value.vector(Value.of(key), Client.numbers(client.read("SMEMBERS", "set:" + key))));
    }

    @Override
    public List<Operation> last() {
        return LongStream.rangeClosed(0, value / MEMBERS_A_KEY)
                .mapToObj(SetWorkload::read)
                .toList();
    }

    @Override
    public Checker checker() {
        return new EachKey(new SetMembers(), Set.of("add", "read"));
    }
}
