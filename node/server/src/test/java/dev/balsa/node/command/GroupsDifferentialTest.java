package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends random requests whose keys span three groups to a node and to a redis-server: directly, in transactions and in
 * scripts. All replies must match. -Dbalsa.seed=... replays a failure; -Dbalsa.requests=... lengthens the run.
 */
@Integration
class GroupsDifferentialTest {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 6_000);
    private static final int SHOWN = 40;
    private static final String SCRIPT = "return redis.pcall(unpack(ARGV))";

    /** Cursors are server-specific, and a cross-group transaction need not preserve a value's encoding or idle time. */
    private static final Set<String> LEFT_OUT = Set.of("SELECT", "SCAN", "OBJECT", "MEMORY", "XINFO");
    /** These commands access keys that a script cannot declare. */
    private static final Set<String> NOT_IN_SCRIPTS =
            Set.of("SWAPDB", "RANDOMKEY", "FLUSHALL", "FLUSHDB", "KEYS", "DBSIZE", "SORT", "SORT_RO");

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final long seed = Seed.of(GroupsDifferentialTest.class);
    private final Random random = new Random(seed);
    private final Differences differences = new Differences();
    private final List<String> done = new ArrayList<>();

    @Test
    void keys_of_several_groups_are_used_as_on_one_server() throws Exception {
        RedisServer.require();
        LocalNode node = LocalNode.start(directory, "--groups", "3");
        try (RedisConnection redis = new RedisConnection();
                RespConnection ours = new RespConnection(node.port())) {
            RandomCommands commands = new RandomCommands(seed, DifferentialTest.payloads(redis));
            for (int i = 0; i < REQUESTS; i++) {
                int protocol = 2 + i / 100 % 2;
                if (i % 100 == 0) {
                    redis.protocol(protocol);
                    ours.protocol(protocol);
                }
                List<String> request = next(commands);
                switch (random.nextInt(3)) {
                    case 0 -> compare(request, request, ours, redis);
                    case 1 -> transaction(request, commands, ours, redis);
                    default -> script(request, ours, redis);
                }
            }
            compareAll(ours, redis);
        }
        node.stop();
    }

    private List<String> next(RandomCommands commands) {
        List<String> request = commands.next();
        String name = request.getFirst().toUpperCase(Locale.ROOT);
        boolean newer = name.matches("Z(REV)?RANK") && request.size() > 3;
        // In a transaction, Redis would have executed the command before Balsa's rejection is known.
        boolean overflows = name.matches("LSET|RESTORE")
                && request.size() > 2
                && request.get(2).length() > 9;
        return LEFT_OUT.contains(name) || newer || overflows ? next(commands) : request;
    }

    private void compare(List<String> sent, List<String> inside, RespConnection ours, RespConnection redis)
            throws IOException {
        for (List<String> before : Differences.consumersFor(inside)) {
            ours.call(before);
            redis.call(before);
        }
        Reply our = ours.call(sent);
        if (Differences.refusedHere(inside, our)) {
            return;
        }
        compare(inside, our, redis.call(sent));
    }

    private void compare(List<String> request, Reply our, Reply their) throws IOException {
        String shown = our.shown().lines().limit(3).toList().toString();
        done.add(String.join(" ", request.stream().map(Reply::quoted).toList()) + "  " + shown);
        if (!differences.allow(request, our, their)) {
            List<String> words = request.stream()
                    .skip(1)
                    .filter(word -> !word.matches("-?[0-9.]*"))
                    .toList();
            List<String> sharing = done.stream()
                    .filter(line -> words.stream().anyMatch(word -> line.contains(Reply.quoted(word))))
                    .toList();
            fail(
                    "seed %d, request %d\n%s\nours   %s\ntheirs %s\nbefore, on the same keys:\n%s",
                    seed,
                    done.size(),
                    request,
                    our.shown(),
                    their.shown(),
                    String.join("\n", sharing.subList(Math.max(0, sharing.size() - SHOWN), sharing.size())));
        }
    }

    private void transaction(List<String> first, RandomCommands commands, RespConnection ours, RespConnection redis)
            throws IOException {
        List<List<String>> queue = new ArrayList<>(List.of(first));
        for (int i = random.nextInt(4); i > 0; i--) {
            List<String> request = next(commands);
            // The keys that a SORT's patterns reach cannot be known in advance if another SORT stores its input.
            if (!isSort(request) || queue.stream().noneMatch(GroupsDifferentialTest::isSort)) {
                queue.add(request);
            }
        }
        for (List<String> request : queue) {
            for (List<String> before : Differences.consumersFor(request)) {
                ours.call(before);
                redis.call(before);
            }
        }
        for (RespConnection server : List.of(ours, redis)) {
            server.call("MULTI");
        }
        List<List<String>> queued = new ArrayList<>();
        for (List<String> request : queue) {
            Reply our = ours.call(request);
            Reply their = redis.call(request);
            assertThat(our.shown()).as(request.toString()).isEqualTo(their.shown());
            if (!(our instanceof Reply.Failure)) {
                queued.add(request);
            }
        }
        Reply our = ours.call("EXEC");
        Reply their = redis.call("EXEC");
        if (our instanceof Reply.Elements ran
                && their instanceof Reply.Elements same
                && ran.items().size() == same.items().size()
                && ran.items().size() == queued.size()) {
            for (int i = 0; i < queued.size(); i++) {
                if (!Differences.refusedHere(queued.get(i), ran.items().get(i))) {
                    compare(queued.get(i), ran.items().get(i), same.items().get(i));
                }
            }
        } else {
            assertThat(our.shown()).as(queue.toString()).isEqualTo(their.shown());
        }
    }

    private static boolean isSort(List<String> request) {
        return request.getFirst().toUpperCase(Locale.ROOT).startsWith("SORT");
    }

    /** Runs the request in a script that declares all of its keys, or only some. */
    private void script(List<String> request, RespConnection ours, RespConnection redis) throws IOException {
        Args words = Args.of(request.toArray(String[]::new));
        Command command = Commands.TABLE.find(words);
        List<String> keys = new ArrayList<>();
        if (command == null
                || !command.spec().accepts(words.count())
                || command.spec().mayWait(words)
                || NOT_IN_SCRIPTS.contains(command.word())
                || SpecTable.keys(command.spec(), words, at -> keys.add(words.text(at))) < 0) {
            compare(request, request, ours, redis);
            return;
        }
        if (random.nextBoolean()) {
            // A script whose declared keys share a hash tag stays in their group.
            keys.removeIf(key -> key.contains("{") || random.nextBoolean());
        }
        List<String> script = new ArrayList<>(List.of("EVAL", SCRIPT, String.valueOf(keys.size())));
        script.addAll(keys);
        script.addAll(request);
        compare(script, request, ours, redis);
    }

    private void compareAll(RespConnection ours, RespConnection redis) throws IOException {
        Reply keys = ours.call("KEYS", "*");
        assertThat(Differences.sorted(keys)).isEqualTo(Differences.sorted(redis.call("KEYS", "*")));
        for (Reply key : ((Reply.Elements) keys).items()) {
            String name = ((Reply.Bulk) key).bytes();
            compare(List.of("DUMP", name), List.of("DUMP", name), ours, redis);
            compare(List.of("PTTL", name), List.of("PTTL", name), ours, redis);
        }
    }
}
