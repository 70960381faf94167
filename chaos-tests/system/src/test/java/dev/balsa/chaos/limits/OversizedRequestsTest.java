package dev.balsa.chaos.limits;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.FirstLine;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.node.command.Commands;
import dev.balsa.proto.command.Argument;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the largest requests that a node accepts, with the heap that a container of 512 MB gets. */
@Nightly
class OversizedRequestsTest {
    private static final int HEAP_MB = 128;
    private static final int REQUEST_BYTES = (HEAP_MB << 20) / 8;
    private static final int ARGUMENTS_MAX = (HEAP_MB << 20) / 512;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private TestCluster cluster;
    private NodeProcess node;

    @AfterEach
    void close() throws IOException {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void every_command_gives_its_result_or_an_error_for_the_most_and_for_the_longest_arguments(int groups)
            throws IOException {
        start(groups);
        List<CommandSpec> specs = Commands.TABLE.all().stream()
                .map(row -> row.spec())
                .flatMap(spec -> spec.subcommands().isEmpty() ? Stream.of(spec) : spec.subcommands().stream())
                .filter(spec -> !spec.has(CommandFlag.ADMIN) && !spec.doc().internal())
                .toList();
        assertThat(specs).hasSizeGreaterThan(350);
        List<String> failures = new ArrayList<>();
        for (CommandSpec spec : specs) {
            int once = new Request(spec, 1, 1).words.size();
            int repeated = new Request(spec, 2, 1).words.size() - once;
            // Across groups, a blocking command takes one log entry for each run of keys.
            int most = groups > 1 && spec.has(CommandFlag.BLOCKING) ? ARGUMENTS_MAX / 64 : ARGUMENTS_MAX;
            List<Integer> repetitions =
                    repeated == 0 ? List.of(1) : List.of(1, (most / 16 - once) / repeated, (most - once) / repeated);
            for (int times : repetitions) {
                int texts = Math.max(1, new Request(spec, times, 1).texts);
                int width = (REQUEST_BYTES - 16 * (once + times * repeated)) / texts;
                if (!survives(new Request(spec, times, width).words)) {
                    failures.add(spec.name() + " " + times + " times");
                    cluster.close();
                    start(groups);
                }
            }
        }
        assertThat(failures).isEmpty();
        restart();
    }

    private boolean survives(List<String> request) {
        try {
            return !call(request).startsWith("-ERR internal")
                    && call(List.of("FLUSHALL")).equals("+OK");
        } catch (IOException | UncheckedIOException _) {
            return false;
        }
    }

    @Test
    void a_client_that_blocks_on_too_many_keys_of_several_groups_gets_an_error() throws IOException {
        start(3);
        List<String> words = new ArrayList<>(List.of("BLPOP", "{a}"));
        IntStream.range(0, 50_000).forEach(i -> words.add("{b}" + i));
        words.add("0");

        assertThat(call(words)).startsWith("-OOM").contains("blocked commands");
    }

    @Test
    void requests_beyond_the_limits_are_refused() throws IOException {
        start(1);
        assertThat(call(repeated("DEL", ARGUMENTS_MAX))).contains("limits a command to " + ARGUMENTS_MAX);
        assertThat(call(repeated("SUBSCRIBE", ARGUMENTS_MAX / 16))).contains("limits 'subscribe' to");
        assertThat(call(List.of("CLIENT", "SETNAME", "n".repeat(5_000)))).contains("cannot be longer");
        assertThat(pipeline(1_000, 100, i -> i == 0 ? List.of("MULTI") : List.of("INCR", "k")))
                .contains("limits a transaction to");
        assertThat(pipeline(1, 5, i -> i == 0 ? List.of("MULTI") : repeated("DEL", ARGUMENTS_MAX - 1)))
                .contains("limits a transaction to");

        assertThat(pipeline(
                        1_000,
                        80,
                        i -> i == 0 ? List.of("MULTI") : i < 79_999 ? List.of("INCR", "k") : List.of("EXEC")))
                .endsWith(":79998");
    }

    @Test
    void the_heap_that_requests_retain_is_limited() throws IOException {
        start(1);
        String text = "x".repeat(200_000);
        assertThat(pipeline(1, 1_000, i -> List.of("SCRIPT", "LOAD", "return 1 --" + i + text)))
                .startsWith("-OOM");
        assertThat(pipeline(1, 1_000, i -> List.of("EVAL", "return 2 --" + i + text, "0")))
                .isEqualTo(":2");
        assertThat(pipeline(
                        1,
                        1_000,
                        i -> List.of(
                                "FUNCTION",
                                "LOAD",
                                "#!lua name=f" + i + "\nredis.register_function('f" + i + "', function() end) --"
                                        + text)))
                .startsWith("-OOM");
        assertThat(pipeline(1, 1_000, i -> i == 0 ? List.of("CLIENT", "TRACKING", "ON") : List.of("GET", i + text)))
                .isEqualTo("$-1");
        assertThat(pipeline(1, 1_000, i -> List.of("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", i + text)))
                .startsWith("-OOM the tracked prefixes");
        assertThat(pipeline(1, 1_000, i -> List.of("WATCH", i + text))).startsWith("-OOM the watched keys");
        await().atMost(TIMEOUT).until(() -> call(List.of("WATCH", text)), "+OK"::equals);
        assertThat(call(List.of("SAVE"))).isEqualTo("+OK");
        restart();
    }

    private static List<String> repeated(String command, int times) {
        return Stream.concat(Stream.of(command), Collections.nCopies(times, "k").stream())
                .toList();
    }

    private void start(int groups) throws IOException {
        cluster = TestCluster.create(Files.createTempDirectory(directory, "cluster"), 1, groups);
        cluster.jvmOptions(List.of("-Xmx" + HEAP_MB + "m", "-Xmn32m", "-XX:TieredStopAtLevel=4"));
        cluster.startAll();
        Until.allServe(cluster);
        node = cluster.node(1);
    }

    private void restart() throws IOException {
        node.kill();
        node.start();
        Until.serves(node);
    }

    private String call(List<String> words) throws IOException {
        try (Socket client = new Socket(node.ports().host(), node.ports().plain())) {
            client.setSoTimeout((int) TIMEOUT.toMillis());
            return FirstLine.call(client, words);
        }
    }

    /** Sends numbered commands on one connection, and returns the last reply. */
    private String pipeline(int depth, int rounds, IntFunction<List<String>> command) throws IOException {
        try (RespSocket client = node.ports().connect((int) TIMEOUT.toMillis())) {
            String last = "";
            for (int round = 0; round < rounds; round++) {
                last = client.calls(IntStream.range(round * depth, (round + 1) * depth)
                                .mapToObj(command)
                                .toList())
                        .getLast();
            }
            return last;
        }
    }

    /** A request with the required and the repeatable arguments of a command. Its texts differ from each other. */
    private static final class Request {
        final List<String> words;
        private final int times;
        private final int width;
        int texts;

        Request(CommandSpec spec, int times, int width) {
            this.words = new ArrayList<>(List.of(spec.name().split("\\|", -1)));
            this.times = times;
            this.width = width;
            spec.doc().arguments().forEach(argument -> add(argument, false));
        }

        private static boolean repeats(Argument argument) {
            return argument.multiple() || argument.arguments().stream().anyMatch(Request::repeats);
        }

        private void add(Argument argument, boolean isRepeated) {
            int count = argument.multiple() && !isRepeated ? times : argument.optional() && !repeats(argument) ? 0 : 1;
            for (int i = 0; i < count; i++) {
                if (!argument.token().isEmpty() && (i == 0 || argument.multipleToken())) {
                    words.add(argument.token());
                }
                addValue(argument, isRepeated || argument.multiple());
            }
        }

        private void addValue(Argument argument, boolean isRepeated) {
            switch (argument.type()) {
                case STRING, KEY, PATTERN -> {
                    String number = Integer.toString(++texts);
                    words.add("0".repeat(Math.max(0, width - number.length())) + number);
                }
                case INTEGER -> words.add(argument.name().matches("num(keys|fields|ids)") ? "" + times : "1");
                case DOUBLE -> words.add("0.1");
                case UNIX_TIME -> words.add("1");
                case ONEOF -> add(argument.arguments().getFirst(), isRepeated);
                case BLOCK -> argument.arguments().forEach(member -> add(member, isRepeated));
                case PURE_TOKEN -> {}
            }
        }
    }
}
