package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The module types in a node with three groups. -Dbalsa.seed=... replays a run. */
@Integration
class ModuleTypesInClusterTest {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 3_000);

    private final long seed = Seed.of(ModuleTypesInClusterTest.class);

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void three_groups_reply_like_one_engine_directly_in_transactions_and_in_scripts() throws Exception {
        LocalNode node = LocalNode.start(directory, "--groups", "3");
        RandomRequests requests = RandomRequests.ofModules(seed);
        try (EngineServer one = new EngineServer(1);
                RespConnection three = new RespConnection(node.port())) {
            for (int i = 0; i < REQUESTS; i++) {
                List<List<String>> unit = i % 4 == 0
                        ? List.of(valid(requests), valid(requests), valid(requests))
                        : List.of(i % 4 == 1 ? inScript(valid(requests)) : valid(requests));
                List<Reply> expected = new ArrayList<>();
                List<Reply> actual = new ArrayList<>(run(three, unit));
                for (int at = 0; at < unit.size(); at++) {
                    List<Reply> candidates = candidates(one, unit.get(at));
                    expected.add(masked(one.call(unit.get(at)), candidates));
                    if (at < actual.size()) {
                        actual.set(at, masked(actual.get(at), candidates));
                    }
                }
                assertThat(actual).as("seed %d: %.500s", seed, unit).isEqualTo(expected);
            }
            for (Reply key : ((Reply.Elements) one.call("KEYS", "*")).items()) {
                String name = ((Reply.Bulk) key).bytes();
                assertThat(three.call("DUMP", name))
                        .as("seed %d: %s", seed, name)
                        .isEqualTo(one.call("DUMP", name));
            }
        }
        node.stop();
    }

    /** Returns the elements among which the request picks at random. */
    private static List<Reply> candidates(EngineServer server, List<String> request) throws IOException {
        int at = request.indexOf("vrandmember");
        return at >= 0 && server.call("VRANGE", request.get(at + 1), "-", "+") instanceof Reply.Elements all
                ? all.items()
                : List.of();
    }

    private static Reply masked(Reply reply, List<Reply> candidates) {
        return reply instanceof Reply.Elements(char type, List<Reply> items)
                ? new Reply.Elements(
                        type,
                        items.stream().map(item -> masked(item, candidates)).toList())
                : candidates.contains(reply) ? new Reply.Status("any element") : reply;
    }

    private static List<String> valid(RandomRequests requests) {
        List<String> request = requests.next();
        Args args = Args.of(request.toArray(String[]::new));
        Command command = Commands.TABLE.find(args);
        return command != null
                        && command.spec().accepts(args.count())
                        && !request.contains("DB")
                        && !dependsOnClockOrSlots(request)
                        && !command.isServedElsewhere()
                ? request
                : valid(requests);
    }

    /** SeriesInClusterTest covers these. */
    private static boolean dependsOnClockOrSlots(List<String> request) {
        String name = request.getFirst();
        return name.startsWith("ts.") && request.contains("*")
                || name.matches("ts.(in|de)crby") && !request.contains("TIMESTAMP")
                || name.equals("ts.createrule");
    }

    /**
     * The script declares no key, so that the node has to discover them. A request with an invalid key count has none
     * to discover, and may get another error in a script.
     */
    private static List<String> inScript(List<String> request) {
        Args args = Args.of(request.toArray(String[]::new));
        if (SpecTable.keys(Objects.requireNonNull(Commands.TABLE.find(args)).spec(), args, _ -> {}) < 0) {
            return request;
        }
        List<String> words = new ArrayList<>(List.of("EVAL", "return redis.pcall(unpack(ARGV))", "0"));
        words.addAll(request);
        return words;
    }

    private static List<Reply> run(RespConnection server, List<List<String>> unit) throws IOException {
        if (unit.size() == 1) {
            return List.of(server.call(unit.getFirst()));
        }
        server.call("MULTI");
        for (List<String> request : unit) {
            server.call(request);
        }
        Reply reply = server.call("EXEC");
        return reply instanceof Reply.Elements(var _, List<Reply> replies) ? replies : List.of(reply);
    }

    @Test
    void clients_recognize_the_modules_their_categories_and_their_events() throws Exception {
        LocalNode node = LocalNode.start(directory, "--groups", "3", "--notify-keyspace-events", "EA");
        try (RespConnection client = new RespConnection(node.port());
                RespConnection subscriber = new RespConnection(node.port())) {
            for (String request : List.of("HELLO 2", "MODULE LIST", "INFO modules")) {
                assertThat(client.call(Transcript.split(request)).shown()).contains("ReJSON", "bf", "80800");
            }
            assertThat(client.call("COMMAND", "LIST", "FILTERBY", "MODULE", "bf")
                            .shown())
                    .contains("topk.add")
                    .doesNotContain("json");
            subscriber.call("SUBSCRIBE", "__keyevent@0__:json.set");
            client.call("JSON.SET", "doc", "$", "[1]");
            assertThat(subscriber.receive().shown()).endsWith("\"doc\"");

            client.call("ACL", "SETUSER", "app", "on", "nopass", "~doc", "+@json");
            client.call("AUTH", "app", "any");
            assertThat(client.call("JSON.GET", "doc").shown()).isEqualTo("\"[1]\"");
            assertThat(client.call("BF.EXISTS", "doc", "x").shown()).contains("NOPERM");
            assertThat(client.call("JSON.MGET", "doc", "other", "$").shown()).contains("NOPERM");
        }
        node.stop();
    }
}
