package dev.balsa.chaos.workload;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** All workloads by name. Stateless. */
public final class Workloads {
    private static final List<Row> ROWS = List.of(
            new Row("register", "linearizable per key, reads of followers too", _ -> new RegisterWorkload()),
            new Row("counter", "each INCRBY counts once, linearizable per key", _ -> new CounterWorkload()),
            new Row("append", "strictly serializable transactions", _ -> new AppendWorkload("{append}:")),
            new Row("bank", "the total never changes", _ -> new BankWorkload("{bank}:")),
            new Row("set", "what was added stays, and every read sees it", _ -> new SetWorkload()),
            new Row("queue", "each element comes out once, in order, none is lost", _ -> new QueueWorkload()),
            new Row("stream", "each entry is delivered as new once, none is lost, ids grow",
                    _ -> new StreamWorkload()),
            new Row("expiry", "never dead early, never alive late, once dead always dead",
                    limits -> new ExpiryWorkload(limits.slackMillis())),
            new Row("lock", "one holder at a time, tokens grow", limits -> new LockWorkload(limits.slackMillis())),
            new Row("pubsub", "each message once at most, one publisher's in order, none lost while nothing breaks",
                    _ -> new PubSubWorkload()),
            new Row("multi", "a command over several groups is atomic and linearizable in each of them",
                    _ -> new MultiWorkload()),
            new Row("append-groups", "strictly serializable transactions over several groups",
                    _ -> new AppendWorkload("append:")),
            new Row("bank-groups", "the total over several groups never changes", _ -> new BankWorkload("bank:")),
            new Row("pair-groups", "what MSET writes in several groups is read as a whole", _ -> new PairWorkload()),
            new Row("queue-groups", "each element moves to another group and comes out once, in order",
                    _ -> new MovedQueueWorkload()),
            new Row("commands", "every command is answered in time; what was acknowledged happened, once",
                    _ -> new CommandsWorkload()),
            new Row("scripts", "every script ends and is answered; what it wrote before stays, once",
                    _ -> new ScriptsWorkload()),
            new Row("large", "large values are whole, and linearizable per key",
                    limits -> new LargeWorkload(limits.mebibytesMax())));

    private Workloads() {}

    /**
     * One of them.
     *
     * @param name as on the command line
     * @param promise what one has to know to judge it, in a line
     */
    public record Row(String name, String promise, Function<Limits, Workload> made) {
        /** A fresh one. */
        public Workload make(Limits limits) {
            return made.apply(limits);
        }
    }

    /**
     * What some go by.
     *
     * @param slackMillis by how much clocks may be wrong
     * @param mebibytesMax how large a large value is at most
     */
    public record Limits(long slackMillis, int mebibytesMax) {}

    public static List<String> names() {
        return ROWS.stream().map(Row::name).toList();
    }

    /** @throws IllegalArgumentException if there is none of that name */
    public static Row named(String name) {
        return ROWS.stream()
                .filter(row -> row.name().equals(name.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "no workload '" + name + "'; there are " + String.join(", ", names())));
    }
}
