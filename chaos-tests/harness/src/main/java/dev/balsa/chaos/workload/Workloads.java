package dev.balsa.chaos.workload;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** All workloads by name. Stateless. */
public final class Workloads {
    /** Runs beside the chosen workloads if the cluster has the disk tier. */
    public static final Row FILLER =
            new Row("filler", "values return from the disk tier unchanged", _ -> new FillerWorkload());

    private static final List<Row> ROWS = List.of(
            new Row("register", "linearizable per key, including follower reads", _ -> new RegisterWorkload()),
            new Row("counter", "each INCRBY counts once, linearizable per key", _ -> new CounterWorkload()),
            new Row("append", "strictly serializable transactions", _ -> new AppendWorkload("{append}:")),
            new Row("bank", "the total never changes", _ -> new BankWorkload("{bank}:")),
            new Row("set", "added members persist, and every later read sees them", _ -> new SetWorkload()),
            new Row("queue", "each element is dequeued once and in order; none is lost", _ -> new QueueWorkload()),
            new Row(
                    "stream",
                    "each entry is delivered as new once; none is lost; IDs increase",
                    _ -> new StreamWorkload()),
            new Row(
                    "expiry",
                    "keys expire neither early nor late, and never reappear",
                    limits -> new ExpiryWorkload(limits.slackMillis())),
            new Row(
                    "lock",
                    "one holder at a time, fencing tokens increase",
                    limits -> new LockWorkload(limits.slackMillis())),
            new Row(
                    "pubsub",
                    "exactly-once delivery in order per publisher, or a closed connection",
                    _ -> new PubSubWorkload()),
            new Row(
                    "multi",
                    "a cross-group command is atomic and linearizable within each group",
                    _ -> new MultiWorkload()),
            new Row(
                    "append-groups",
                    "strictly serializable cross-group transactions",
                    _ -> new AppendWorkload("append:")),
            new Row("bank-groups", "the total over several groups never changes", _ -> new BankWorkload("bank:")),
            new Row("pair-groups", "a cross-group MSET is atomic", _ -> new PairWorkload()),
            new Row(
                    "queue-groups",
                    "each element moves to another group and is dequeued once, in order",
                    _ -> new MovedQueueWorkload()),
            new Row(
                    "search",
                    "a search sees every acknowledged write, and no document twice",
                    _ -> new SearchWorkload()),
            new Row(
                    "commands",
                    "every command is answered in time; acknowledged writes are applied exactly once",
                    _ -> new CommandsWorkload()),
            new Row(
                    "scripts",
                    "every script terminates with a reply; its earlier writes are applied exactly once",
                    _ -> new ScriptsWorkload()),
            new Row(
                    "large",
                    "large values are never torn, and are linearizable per key",
                    limits -> new LargeWorkload(limits.mebibytesMax())));

    private Workloads() {}

    /**
     * A named workload.
     *
     * @param name the name on the command line
     * @param promise a one-line statement of the guarantee that it checks
     */
    public record Row(String name, String promise, Function<Limits, Workload> made) {
        /** Creates a new instance of the workload. */
        public Workload make(Limits limits) {
            return made.apply(limits);
        }
    }

    /**
     * The parameters of some workloads.
     *
     * @param slackMillis the tolerated clock error
     * @param mebibytesMax the maximum size of a large value
     */
    public record Limits(long slackMillis, int mebibytesMax) {}

    public static List<String> names() {
        return ROWS.stream().map(Row::name).toList();
    }

    /** @throws IllegalArgumentException if the name is unknown */
    public static Row named(String name) {
        return ROWS.stream()
                .filter(row -> row.name().equals(name.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown workload '" + name + "'; expected one of " + String.join(", ", names())));
    }
}
