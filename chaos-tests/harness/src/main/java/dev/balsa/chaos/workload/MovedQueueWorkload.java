package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.check.QueueAccount;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * LPUSH to a list, BLMOVE from it to a list in another group, and a cross-group BRPOP that takes from the second list.
 */
final class MovedQueueWorkload implements Workload {
    private static final String IN = "{b}queue:in";
    private static final String OUT = "{a}queue:out";
    private static final String EMPTY = "{b}queue:empty";
    private static final String WAIT_SECONDS = "0.2";

    private long value;

    @Override
    public Operation next(Random random, int number) {
        int choice = random.nextInt(10);
        if (choice < 3) {
            long element = ++value;
            return new Operation("enqueue", Value.of(element), client -> {
                client.write("LPUSH", IN, Long.toString(element));
                return Value.of(element);
            });
        }
        if (choice < 7) {
            return new Operation(
                    "move", Value.nil(), client -> client.write("BLMOVE", IN, OUT, "RIGHT", "LEFT", WAIT_SECONDS));
        }
        return new Operation("dequeue", Value.nil(), client -> {
            Value popped = client.write("BRPOP", EMPTY, OUT, WAIT_SECONDS);
            return popped.isNil()
                    ? popped
                    : Value.of(Client.number(popped.asList().get(1), 0));
        });
    }

    @Override
    public List<Operation> last() {
        return List.of(new Operation("drain", Value.nil(), client -> {
            List<Value> left =
                    new ArrayList<>(client.read("LRANGE", IN, "0", "-1").asList());
            left.addAll(client.read("LRANGE", OUT, "0", "-1").asList());
            return Client.numbers(Value.vector(left));
        }));
    }

    @Override
    public Checker checker() {
        return new QueueAccount();
    }
}
