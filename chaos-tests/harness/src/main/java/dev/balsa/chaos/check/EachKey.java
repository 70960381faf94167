package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks each key independently. Values are {@code [key value]}. Immutable.
 *
 * @param checker receives the operations of one key, with the key removed from their values
 * @param names the names of the operations to check; others are ignored
 */
public record EachKey(Checker checker, Set<String> names) implements Checker {
    public EachKey {
        names = Set.copyOf(names);
    }

    @Override
    public Verdict check(History history) {
        Map<Value, List<Op>> keys = new LinkedHashMap<>();
        int count = 0;
        for (Op op : history.ops()) {
            if (op.process() != Op.NEMESIS && names.contains(op.f())) {
                List<Value> pair = op.value().asList();
                keys.computeIfAbsent(pair.getFirst(), key -> new ArrayList<>())
                        .add(new Op(
                                op.index(), op.process(), op.type(), op.f(), pair.getLast(), op.nanos(), op.error()));
                count += op.type() == Op.Type.INVOKE ? 0 : 1;
            }
        }
        List<Verdict.Anomaly> anomalies = new ArrayList<>();
        keys.values()
                .forEach(ops -> anomalies.addAll(checker.check(new History(ops)).anomalies()));
        return Verdict.of(count + " operations on " + keys.size() + " keys", anomalies);
    }
}
