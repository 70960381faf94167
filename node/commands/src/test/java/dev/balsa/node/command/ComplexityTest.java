package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The counted work of each command grows no faster than the complexity that COMMAND DOCS states for it. */
class ComplexityTest {
    /** Above the sizes for which commands have shortcuts. */
    private static final int SMALL = 5_000;

    private static final int FACTOR = 10;
    private static final int WIDTH = 80;
    /** Allows for logarithms, and for nodes that are full at one size and not at the other. */
    private static final int TOLERANCE = 2;

    private static final int CONSTANT_STEPS = 1_000;
    private static final long NOW = 1_700_000_000_000L;
    private static final StepCounter COUNTING = new StepCounter();

    @Test
    void every_command_on_data_has_a_request() throws IOException {
        Set<Command> covered = ScaledData.all()
                .flatMap(data -> data.requests().stream())
                .map(ScaledData.Request::row)
                .collect(Collectors.toSet());

        assertThat(Commands.TABLE.all().stream()
                        .flatMap(row -> row.subcommands().isEmpty() ? Stream.of(row) : row.subcommands().stream())
                        .filter(row -> !row.isServedElsewhere() && !covered.contains(row))
                        .map(row -> row.spec().name()))
                // These use no keys, or run a script as EVAL does.
                .filteredOn(name -> !name.matches(
                        "(balsa|script|function)\\|.*|.*\\|help|ft\\.(alias.*|_list)" + "|(evalsha|fcall)(_ro)?"))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("dev.balsa.node.command.ScaledData#all")
    @Integration
    void work_grows_as_documented(ScaledData data) throws ReflectiveOperationException {
        Object excesses = COUNTING.loadClass(Measurement.class.getName())
                .getMethod("excesses", String.class)
                .invoke(null, data.name());

        assertThat((String) excesses).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XAUTOCLAIM k g c 0 0 COUNT #",
                "XREADGROUP GROUP g c STREAMS k 0",
                "XREADGROUP GROUP g c CLAIM 0 STREAMS k >"
            })
    void pending_entries_are_found_without_a_scan_of_their_node_for_each(String line)
            throws ReflectiveOperationException {
        var steps = COUNTING.loadClass(Measurement.class.getName()).getMethod("stepsOnStream", String.class);

        assertThat((long) steps.invoke(null, line)).isLessThan(6 * (long) steps.invoke(null, "XRANGE k - +"));
    }

    /** Runs among the counting classes. */
    public static final class Measurement implements AutoCloseable {
        private final ReplicaState state = new ReplicaState(16, 4L << 30);
        private final Keyspace keyspace = state.keyspace();
        private final RespWriter reply = new RespWriter(1024);
        private final Scripting scripting = new Scripting(Commands.TABLE, new Scripting.Surroundings() {});
        private final ScaledData data;
        private final int count;

        private enum Condition {
            PLAIN,
            OPEN_SNAPSHOT,
            EXPIRED_FIELDS
        }

        private Measurement(ScaledData data, int count) {
            this.data = data;
            this.count = count;
            keyspace.time(NOW, NOW);
            fill();
            run(0, "COPY k k DB 2");
        }

        private static ScaledData data(String name) throws IOException {
            return ScaledData.all()
                    .filter(one -> one.name().equals(name))
                    .findAny()
                    .orElseThrow();
        }

        public static long stepsOnStream(String line) throws IOException {
            try (var stream = new Measurement(data("stream"), SMALL)) {
                return stream.steps(new ScaledData.Request(line, "N", false), Condition.PLAIN);
            }
        }

        public static String excesses(String name) throws IOException {
            ScaledData data = data(name);
            StringBuilder found = new StringBuilder();
            for (Condition condition : Condition.values()) {
                if (condition == Condition.EXPIRED_FIELDS && !name.equals("hash")) {
                    continue;
                }
                try (var small = new Measurement(data, SMALL);
                        var large = new Measurement(data, SMALL * FACTOR)) {
                    for (ScaledData.Request request : data.requests()) {
                        long few = small.steps(request, condition);
                        long many = large.steps(request, condition);
                        if (many > few * Math.powExact(FACTOR, degree(request)) * TOLERANCE + CONSTANT_STEPS) {
                            found.append("\n" + request.line() + ", " + condition + ": " + few + " and " + many);
                        }
                    }
                }
            }
            return found.toString();
        }

        /** Returns the most growing variables that a product in the documented complexity has outside logarithms. */
        private static int degree(ScaledData.Request request) {
            String formulas = request.row().runsScript()
                    ? "O(N)"
                    : request.row().spec().doc().complexity().replaceAll("log ?(\\(\\w\\)|\\w)", "");
            return (int) Pattern.compile("O\\((.*?)\\)")
                    .matcher(formulas)
                    .results()
                    .flatMap(formula -> Stream.of(formula.group(1).split("\\+", -1)))
                    .mapToLong(product -> product.chars()
                            .filter(c -> request.growing().indexOf(c) >= 0)
                            .count())
                    .max()
                    .orElseThrow();
        }

        private void fill() {
            data.filling(count, WIDTH).forEach(words -> run(0, words, false));
        }

        private long steps(ScaledData.Request request, Condition condition) {
            restore();
            if (condition == Condition.EXPIRED_FIELDS) {
                for (int i = 0; i < count / 10; i++) {
                    run(0, List.of("HSETEX", "k", "PX", "1", "FIELDS", "1", "expired" + i, "v"), false);
                }
                keyspace.time(keyspace.logMillis() + 1, keyspace.logMillis() + 1);
            }
            List<String> words = request.words(count, WIDTH);
            try (Snapshot _ = condition == Condition.OPEN_SNAPSHOT ? keyspace.snapshot() : null) {
                long before = StepCounter.steps();
                run(0, words, request.mayBeRefused());
                return StepCounter.steps() - before;
            }
        }

        private void restore() {
            run(0, "DEL d");
            run(1, "DEL k");
            if (bytes(0) < bytes(2) * 3 / 4) {
                run(2, "COPY k k DB 0 REPLACE");
            }
            if (keyspace.database(0).size() == 0) {
                fill();
            }
            while (keyspace.reclaim(1_000) || state.indexes().hasWork()) {
                state.indexes().step();
            }
        }

        private long bytes(int database) {
            run(database, "MEMORY USAGE k");
            return ReplyBytes.number(reply.array(), 0);
        }

        private void run(int database, String line) {
            run(database, Transcript.split(line), false);
        }

        private void run(int database, List<String> words, boolean mayFail) {
            Args args = LoggedReplica.args(words);
            reply.reset();
            Objects.requireNonNull(Commands.TABLE.find(args))
                    .run(new Call(state, args, reply, scripting).next(database, 1));
            if (!mayFail && reply.array()[0] == '-') {
                throw new AssertionError(ReplyBytes.errorLine(reply.copy()) + ": " + words);
            }
        }

        @Override
        public void close() {
            state.close();
        }
    }
}
