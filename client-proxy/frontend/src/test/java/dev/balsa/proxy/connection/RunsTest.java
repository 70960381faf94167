package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.FakeGroup;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.testkit.RawClient;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of a run have the outcomes that they would have had one by one. */
class RunsTest {
    private record Held(Request request, Args args) {
        void reply(String text) {
            byte[] bytes = (text + "\r\n").getBytes(StandardCharsets.US_ASCII);
            request.reply(bytes, 0, bytes.length);
        }

        void refuse() {
            request.notExecuted(new Request.Refusal.NotLeader(""), args);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void a_pipeline_has_the_replies_of_its_commands_in_sequence(int groups) throws Exception {
        long seed = Seed.of(RunsTest.class);
        Random random = new Random(seed);
        List<String> commands = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            String key = " k" + random.nextInt(3);
            List<String> choices = List.of(
                    "GET" + key,
                    "STRLEN" + key,
                    "APPEND" + key + " " + i,
                    "DEL" + key,
                    "GET",
                    "PING",
                    "RENAME" + key + key);
            commands.add(choices.get(random.nextInt(random.nextInt(10) == 0 ? choices.size() : 4)));
        }
        try (FakeCluster late = new FakeCluster(groups, random);
                FakeCluster prompt = new FakeCluster(groups, null);
                RawClient pipelined = new RawClient(late.listen(Mode.PLAIN));
                RawClient sequential = new RawClient(prompt.listen(Mode.PLAIN))) {
            List<String> expected = new ArrayList<>();
            for (String command : commands) {
                expected.add(sequential.call(command));
            }

            assertThat(pipelined.pipeline(commands)).as("seed %d", seed).isEqualTo(expected);
            assertThat(late.groups.stream().mapToInt(group -> group.runs).sum()).isGreaterThan(10);
        }
    }

    @Test
    void the_refused_rest_of_a_run_is_retried_in_order() throws Exception {
        List<String> replies = outcomes(List.of("APPEND a 1", "APPEND a 2", "GET a", "APPEND a 3", "GET a"), held -> {
            held.getFirst().reply(":9");
            held.subList(1, held.size()).forEach(Held::refuse);
        });

        assertThat(replies).containsExactly(":9", ":1", "$1 2", ":2", "$2 23");
    }

    @Test
    void the_reads_behind_a_refused_read_are_repeated() throws Exception {
        List<String> replies = outcomes(List.of("STRLEN a", "STRLEN b", "STRLEN c"), held -> {
            held.get(0).reply(":7");
            held.get(1).refuse();
            held.get(2).reply(":7");
        });

        assertThat(replies).containsExactly(":7", ":0", ":0");
    }

    @Test
    void a_refused_write_is_not_retried_after_a_later_one_has_run() throws Exception {
        List<String> replies = outcomes(List.of("APPEND a 1", "APPEND a 2"), held -> {
            held.get(0).refuse();
            held.get(1).reply(":1");
        });

        assertThat(replies.getFirst()).startsWith("-TRYAGAIN");
        assertThat(replies.getLast()).isEqualTo(":1");
    }

    @Test
    void early_replies_wait_for_their_turn() throws Exception {
        List<String> replies = outcomes(List.of("STRLEN a", "STRLEN b", "STRLEN c", "STRLEN d"), held -> {
            for (int i : new int[] {2, 0, 3, 1}) {
                held.get(i).reply(":" + i);
            }
        });

        assertThat(replies).containsExactly(":0", ":1", ":2", ":3");
    }

    @Test
    void an_unknown_outcome_closes_the_connection_after_the_earlier_replies() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            complete(cluster, client, List.of("APPEND a 1", "APPEND a 2", "APPEND a 3"), held -> {
                held.get(1).request.outcomeUnknown("lost");
                held.get(0).reply(":1");
                held.get(2).reply(":3");
            });

            assertThat(client.reply()).isEqualTo(":1");
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    private static List<String> outcomes(List<String> commands, Consumer<List<Held>> how) throws Exception {
        try (FakeCluster cluster = new FakeCluster(1, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            complete(cluster, client, commands, how);
            return client.replies(commands.size());
        }
    }

    /** Sends one run, and completes its requests on their loop. The group serves all retries itself. */
    private static void complete(FakeCluster cluster, RawClient client, List<String> commands, Consumer<List<Held>> how)
            throws IOException, InterruptedException {
        List<Held> held = new CopyOnWriteArrayList<>();
        FakeGroup group = cluster.groups.getFirst();
        cluster.settings.routeTimeoutMillis(60_000);
        group.refuse = (request, args) -> held.add(new Held(request, RequestBytes.copy(args)));
        group.refusesInRuns = true;
        client.sendPipeline(commands);
        await().until(() -> held.size() == commands.size());
        assertThat(group.runs).isOne();
        group.refuse = null;
        held.getFirst().request.loop().submit(() -> how.accept(held)).sync();
    }
}
