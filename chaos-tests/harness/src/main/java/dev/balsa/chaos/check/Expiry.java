package dev.balsa.chaos.check;

import dev.balsa.chaos.history.Edn;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks key expiry with the operations {@code set [key millis]}, once per key, and {@code read [key value]}. A key
 * must not expire early, must not exist long after its expiry time, and must not reappear once seen expired. Immutable.
 *
 * @param slackMillis the tolerated clock error
 */
public record Expiry(long slackMillis) implements Checker {
    private static final long NANOS = 1_000_000;

    @Override
    public Verdict check(History history) {
        Map<Value, Pair> sets = new HashMap<>();
        Map<Value, List<Pair>> reads = new HashMap<>();
        for (Pair pair : history.pairs()) {
            Value key = pair.invoke().value().asList().getFirst();
            if (pair.f().equals("set")) {
                sets.put(key, pair);
            } else if (pair.ok()) {
                reads.computeIfAbsent(key, k -> new ArrayList<>()).add(pair);
            }
        }
        List<Verdict.Anomaly> anomalies = new ArrayList<>();
        int deaths = 0;
        for (Map.Entry<Value, List<Pair>> key : reads.entrySet()) {
            Pair set = sets.get(key.getKey());
            if (set == null || set.failed()) {
                never(key.getKey(), key.getValue(), anomalies);
            } else {
                deaths += judge(key.getKey(), set, key.getValue(), anomalies);
            }
        }
        return Verdict.of(sets.size() + " keys with a TTL, " + deaths + " seen expired", anomalies);
    }

    private static void never(Value key, List<Pair> reads, List<Verdict.Anomaly> anomalies) {
        for (Pair read : reads) {
            if (!read.value().asList().getLast().isNil()) {
                anomalies.add(
                        new Verdict.Anomaly("unexpected", "Key " + Edn.write(key) + " was never set", List.of(read)));
            }
        }
    }

    /** @return 1 if the key was seen expired after it had definitely been set, otherwise 0 */
    private int judge(Value key, Pair set, List<Pair> reads, List<Verdict.Anomaly> anomalies) {
        long millis = set.invoke().value().asList().getLast().asLong();
        long early = set.startNanos() + (millis - slackMillis) * NANOS;
        Pair dead = null;
        for (Pair read : reads) {
            boolean alive = !read.value().asList().getLast().isNil();
            boolean certainlySet = set.ok() && set.endIndex() < read.startIndex();
            if (alive && dead != null && dead.endIndex() < read.startIndex()) {
                anomalies.add(new Verdict.Anomaly(
                        "resurrected",
                        "Key " + Edn.write(key) + " reappeared after it had expired",
                        List.of(set, dead, read)));
            }
            if (alive && set.ok() && read.startNanos() > set.endNanos() + (millis + slackMillis) * NANOS) {
                anomalies.add(new Verdict.Anomaly(
                        "expired too late",
                        "Key " + Edn.write(key) + " still exists " + (read.startNanos() - set.endNanos()) / NANOS
                                + " ms after it was set with a TTL of " + millis,
                        List.of(set, read)));
            }
            if (!alive && certainlySet && read.endNanos() < early) {
                anomalies.add(new Verdict.Anomaly(
                        "expired too early",
                        "Key " + Edn.write(key) + " is gone " + (read.endNanos() - set.startNanos()) / NANOS
                                + " ms after it was set with a TTL of " + millis,
                        List.of(set, read)));
            }
            if (!alive && certainlySet && (dead == null || read.endIndex() < dead.endIndex())) {
                dead = read;
            }
        }
        return dead == null ? 0 : 1;
    }
}
