package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.check.Linearizability;
import dev.balsa.chaos.check.Model;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Value;
import java.util.List;
import java.util.Random;

/**
 * INCRBY and GET on two keys at a time. Each sum must occur once, and only an indeterminate increment may explain a
 * gap.
 */
final class CounterWorkload implements Workload {
    private static final int KEYS = 2;
    private static final int OPERATIONS_A_KEY = 600;

    private final KeyRotation keys = new KeyRotation(KEYS, OPERATIONS_A_KEY);

    @Override
    public Operation next(Random random, int number) {
        KeyRotation.Key chosen = keys.next(random);
        long key = chosen.number();
        String name = "counter:" + key;
        if (chosen.isReadOnly() || random.nextInt(5) == 0) {
            return new Operation(
                    "read",
                    Value.vector(Value.of(key), Value.nil()),
                    client -> Value.vector(Value.of(key), Value.of(Client.number(client.read("GET", name), 0))));
        }
        // Each amount divides the next larger one, so the check needs no search.
        long by = 1L << random.nextInt(3);
        return new Operation("add", Value.vector(Value.of(key), Value.of(by)), client -> {
            long sum = Client.number(client.write("INCRBY", name, Long.toString(by)), 0);
            return Value.vector(Value.of(key), Value.numbers(List.of(by, sum)));
        });
    }

    @Override
    public void onCompletion(Operation operation, Op.Type outcome) {
        keys.onCompletion(operation, outcome);
    }

    @Override
    public Checker checker() {
        return Linearizability.of(Model.COUNTER);
    }
}
