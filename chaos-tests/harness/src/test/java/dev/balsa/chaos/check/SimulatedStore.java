package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Recorder;
import dev.balsa.chaos.history.Value;
import dev.balsa.chaos.workload.Workload;
import dev.balsa.chaos.workload.Workload.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the history of a workload against objects that follow a model. Each operation takes effect at a random time
 * between its invocation and its completion; an indeterminate one may also take effect much later or never. A faulty
 * store sometimes uses an old state, loses a write, repeats it, or applies it after its completion.
 */
final class SimulatedStore {
    /**
     * The conditions of a history.
     *
     * @param crashShare the share of writes that are indeterminate
     * @param pauseShare the share of steps after which a client pauses for up to a few hundred operations
     * @param faultShare the share of operations that the store executes incorrectly
     */
    record Conditions(int clients, int operations, double crashShare, double pauseShare, double faultShare) {}

    private static final int PAUSE_STEPS_MAX = 1_000;

    private final Model model;
    private final Workload workload;
    private final Conditions conditions;
    private final Random random;
    private final Recorder recorder = new Recorder(() -> 0);
    private final Map<Value, List<Value>> states = new HashMap<>();
    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingDouble(Event::time));
    private double now;
    private int processes;

    private record Event(double time, Runnable action) {}

    private SimulatedStore(Model model, Workload workload, Conditions conditions, Random random) {
        this.model = model;
        this.workload = workload;
        this.conditions = conditions;
        this.random = random;
    }

    static History history(Model model, Workload workload, Conditions conditions, Random random) {
        return new SimulatedStore(model, workload, conditions, random).run();
    }

    /** Returns a workload on one key; {@code next} returns the name and the argument of an operation. */
    static Workload onOneKey(Model model, Supplier<Map.Entry<String, Value>> next) {
        return new Workload() {
            @Override
            public Operation next(Random random, int number) {
                Map.Entry<String, Value> op = next.get();
                return new Operation(op.getKey(), Value.vector(Value.of(0), op.getValue()), _ -> Value.nil());
            }

            @Override
            public Checker checker() {
                return Linearizability.of(model);
            }
        };
    }

    private History run() {
        for (int i = 0; i < conditions.clients; i++) {
            int client = i;
            later(() -> invoke(client));
        }
        while (!events.isEmpty()) {
            Event event = events.remove();
            now = event.time;
            event.action.run();
        }
        return recorder.history();
    }

    private void later(Runnable action) {
        double steps = random.nextDouble() < conditions.pauseShare ? PAUSE_STEPS_MAX : conditions.clients;
        events.add(new Event(now + steps * random.nextExponential(), action));
    }

    private void invoke(int client) {
        if (processes == conditions.operations) {
            return;
        }
        int process = processes++;
        Operation op = workload.next(random, client);
        recorder.invoke(process, op.f(), op.argument());
        if (!op.f().equals("read") && random.nextDouble() < conditions.crashShare) {
            if (random.nextBoolean()) {
                events.add(new Event(
                        now + conditions.clients * Math.pow(100, random.nextDouble()) / 5, () -> execute(op)));
            }
            later(() -> {
                recorder.info(process, op.f(), op.argument(), "timeout");
                complete(client, op, Op.Type.INFO);
            });
            return;
        }
        later(() -> {
            Value result = execute(op);
            later(() -> {
                if (result == null) {
                    recorder.fail(process, op.f(), op.argument(), "");
                } else {
                    recorder.ok(
                            process, op.f(), Value.vector(op.argument().asList().getFirst(), result));
                }
                complete(client, op, result == null ? Op.Type.FAIL : Op.Type.OK);
            });
        });
    }

    private void complete(int client, Operation op, Op.Type outcome) {
        workload.onCompletion(op, outcome);
        later(() -> invoke(client));
    }

    /** Returns the result, or null if the operation failed. */
    private @Nullable Value execute(Operation op) {
        List<Value> past = states.computeIfAbsent(
                op.argument().asList().getFirst(), _ -> new ArrayList<>(List.of(model.initial())));
        boolean faulty = random.nextDouble() < conditions.faultShare;
        Value state = faulty && random.nextBoolean() ? past.get(random.nextInt(past.size())) : past.getLast();
        if (op.f().equals("read")) {
            return state;
        }
        Value argument = op.argument().asList().getLast();
        Value next = model.step(state, new Pair(Op.of(0, Op.Type.INVOKE, op.f(), argument), null));
        if (next == null) {
            return null;
        }
        if (!faulty || random.nextBoolean()) {
            past.add(next);
        }
        if (faulty && random.nextBoolean()) {
            later(() -> later(() -> execute(op)));
        }
        return op.f().equals("add") ? Value.vector(argument, next) : argument;
    }
}
