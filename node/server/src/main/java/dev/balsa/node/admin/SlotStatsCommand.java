package dev.balsa.node.admin;

import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.metrics.SlotStats;
import dev.balsa.node.metrics.Traffic;
import dev.balsa.proto.slot.Slots;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** CLUSTER SLOT-STATS, for the slots that this node leads. Immutable. */
record SlotStatsCommand(Traffic traffic, NodeState view) {
    private static final int LIMIT_DEFAULT = 16;
    private static final String KEY_COUNT = "key-count";

    /** Chooses and orders the slots of the reply. */
    private interface Selection {
        Stream<Integer> apply(Stream<Integer> led, Map<String, IntToLongFunction> metrics);
    }

    AdminRow row() {
        return new AdminRow("cluster|slot-stats", this::run);
    }

    // CLUSTER SLOT-STATS SLOTSRANGE first last | ORDERBY metric [LIMIT count] [ASC | DESC]
    private void run(AdminCall call) {
        if (call.lacksCluster(view)) {
            return;
        }
        SlotStats stats = traffic.slots();
        Map<String, IntToLongFunction> traffics = stats == null ? Map.of() : stats.metrics();
        Selection selection = null;
        if (call.args().is(2, "SLOTSRANGE") && call.args().count() == 5) {
            selection = range(call);
        } else if (call.args().is(2, "ORDERBY")) {
            selection = order(call, traffics.keySet());
        } else {
            call.reply()
                    .error("ERR unknown subcommand or wrong number of arguments for '"
                            + call.args().cText(1) + "'. Try CLUSTER HELP.");
        }
        if (selection != null) {
            answer(call, selection, traffics);
        }
    }

    private void answer(AdminCall call, Selection selection, Map<String, IntToLongFunction> traffics) {
        call.answerWith(view.keysOfLedSlots(), (reply, keys) -> {
            Map<String, IntToLongFunction> metrics = new LinkedHashMap<>();
            metrics.put(KEY_COUNT, slot -> keys[slot]);
            metrics.putAll(traffics);
            Stream<Integer> led = IntStream.range(0, Slots.COUNT)
                    .filter(slot -> keys[slot] >= 0)
                    .boxed();
            List<Integer> slots = selection.apply(led, metrics).toList();
            reply.array(slots.size());
            for (int slot : slots) {
                reply.array(2);
                reply.integer(slot);
                reply.map(metrics.size());
                metrics.forEach((name, metric) -> reply.entry(name, metric.applyAsLong(slot)));
            }
        });
    }

    private static @Nullable Selection range(AdminCall call) {
        long first = call.args().number(3);
        long last = call.args().number(4);
        if (Math.min(first, last) < 0 || Math.max(first, last) >= Slots.COUNT) {
            return refuse(call, "Invalid or out of range slot");
        } else if (first > last) {
            return refuse(call, "Start slot number " + first + " is greater than end slot number " + last);
        }
        return (led, _) -> led.filter(slot -> slot >= first && slot <= last);
    }

    private static @Nullable Selection order(AdminCall call, Set<String> traffics) {
        String name = call.word(3);
        if (!name.equals(KEY_COUNT) && !traffics.contains(name)) {
            return refuse(call, "Unrecognized sort metric for ORDERBY.");
        }
        Map<String, Long> options = new HashMap<>();
        for (int i = 4; i < call.args().count(); i++) {
            String word = call.word(i);
            boolean limits = word.equals("limit") && i + 1 < call.args().count();
            if (!limits && !word.equals("asc") && !word.equals("desc")) {
                return refuse(call, "syntax error");
            }
            long value = limits ? call.args().number(++i) : word.equals("asc") ? 1 : -1;
            if (limits && (value < 1 || value > Slots.COUNT)) {
                return refuse(call, "Limit has to lie in between 1 and 16384 (maximum number of slots).");
            } else if (options.put(limits ? "limit" : "sign", value) != null) {
                return refuse(call, "Multiple filters of the same type are disallowed.");
            }
        }
        long sign = options.getOrDefault("sign", -1L);
        return (led, metrics) -> {
            // The counters keep changing, so the sort needs a copy.
            long[] values = IntStream.range(0, Slots.COUNT)
                    .mapToLong(Objects.requireNonNull(metrics.get(name)))
                    .toArray();
            return led.sorted(Comparator.comparingLong(slot -> sign * values[slot]))
                    .limit(options.getOrDefault("limit", (long) LIMIT_DEFAULT));
        };
    }

    private static @Nullable Selection refuse(AdminCall call, String reason) {
        call.reply().error("ERR " + reason);
        return null;
    }
}
