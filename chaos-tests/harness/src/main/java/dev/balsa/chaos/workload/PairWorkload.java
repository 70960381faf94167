package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.BankTotal;
import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.history.Value;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** MSET of two keys of different groups to numbers whose sum is always the same; a script reads both. */
final class PairWorkload implements Workload {
    private static final String FIRST = "{a}pair";
    private static final String SECOND = "{b}pair";
    private static final int SUM = 1_000_000;

    @Override
    public List<Operation> first() {
        return List.of(write(0));
    }

    @Override
    public Operation next(Random random, int number) {
        return random.nextBoolean()
                ? write(random.nextInt(SUM))
                : new Operation("read", Value.nil(), client -> {
                    List<Value> both = Client.numbers(client.read(
                                    "EVAL_RO", "return redis.call('MGET', unpack(KEYS))", "2", FIRST, SECOND))
                            .asList();
                    return new Value.Table(Map.of(Value.of(0), both.getFirst(), Value.of(1), both.getLast()));
                });
    }

    private static Operation write(int first) {
        return new Operation(
                "write",
                Value.of(first),
                client -> client.write("MSET", FIRST, Integer.toString(first), SECOND, Integer.toString(SUM - first)));
    }

    @Override
    public Checker checker() {
        return new BankTotal(SUM);
    }
}
