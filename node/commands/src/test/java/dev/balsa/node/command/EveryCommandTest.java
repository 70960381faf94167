package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * No command throws on any input, whether called directly or from a script. The seed is printed and -Dbalsa.seed=...
 * replays a failure; -Dbalsa.requests=... lengthens the run.
 */
@Integration
class EveryCommandTest {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 100_000);

    private static final List<String> TYPES = RandomRequests.TYPES;
    private static final int CHECKSUM_BYTES = 8;

    @Test
    void no_command_throws_whatever_it_is_given() throws IOException {
        long seed = Seed.of(EveryCommandTest.class);
        System.out.println(RandomRequests.count() + " commands");
        RandomRequests requests = new RandomRequests(seed);
        TreeMap<String, String> thrown = new TreeMap<>();
        TreeMap<String, Integer> succeeded = new TreeMap<>();
        // The generic tests are only as good as these requests.
        List<String> required = Commands.TABLE.specs().all().stream()
                .filter(spec ->
                        RandomRequests.isOfModuleType(spec) && !spec.name().endsWith("loadchunk"))
                .map(CommandSpec::name)
                .toList();
        try (EngineServer engine = new EngineServer(System.currentTimeMillis())) {
            EncodingLimits limits = EncodingLimits.DEFAULT;
            for (String directive : EncodingLimits.DIRECTIVES) {
                limits = directive.endsWith("entries") ? limits.with(directive, 6) : limits;
            }
            engine.limits(limits);
            // A few commands succeed so seldom that some seeds need more requests.
            for (int i = 0;
                    i < REQUESTS || i < 10 * REQUESTS && !succeeded.keySet().containsAll(required);
                    i++) {
                List<String> request = requests.next();
                engine.protocol(2 + i / 500 % 2);
                try {
                    Reply reply = engine.call(i % 3 == 0 ? fromScript(2 + i % 2, request) : request);
                    if (!(reply instanceof Reply.Failure)) {
                        succeeded.merge(request.getFirst(), 1, Integer::sum);
                    }
                } catch (RuntimeException bug) {
                    thrown.putIfAbsent(place(bug), i + " " + request + ": " + trace(bug));
                }
                engine.pass(1);
            }
        }
        System.out.println("succeeded: " + succeeded);
        assertThat(thrown.values()).as("seed " + seed).isEmpty();
        assertThat(succeeded.keySet()).as("seed " + seed).containsAll(required);
    }

    @Test
    void no_command_throws_on_what_restore_has_let_in() throws IOException {
        long seed = Seed.of(EveryCommandTest.class);
        Random random = new Random(seed);
        RandomRequests requests = new RandomRequests(seed);
        TreeMap<String, String> thrown = new TreeMap<>();
        int restored = 0;
        try (EngineServer engine = new EngineServer(System.currentTimeMillis())) {
            List<String> damaged = List.of();
            for (int i = 0; i < REQUESTS; i++) {
                List<String> request = requests.next();
                if (i % 8 == 0) {
                    String key = TYPES.get(random.nextInt(TYPES.size())) + random.nextInt(4);
                    Reply payload = engine.call("DUMP", key);
                    if (payload instanceof Reply.Bulk(String bytes)) {
                        request = List.of("RESTORE", key, "0", damaged(bytes, random), "REPLACE");
                        damaged = request;
                    }
                }
                try {
                    Reply reply = engine.call(request);
                    restored += request.equals(damaged) && !(reply instanceof Reply.Failure) ? 1 : 0;
                } catch (RuntimeException bug) {
                    thrown.putIfAbsent(place(bug), i + " " + request + " after " + damaged + ": " + trace(bug));
                }
            }
        }
        System.out.println(restored + " damaged values were restored");
        assertThat(thrown.values()).as("seed " + seed).isEmpty();
    }

    /** Returns the payload with some bytes changed and a valid checksum. */
    private static String damaged(String payload, Random random) {
        char[] bytes = payload.substring(0, payload.length() - CHECKSUM_BYTES).toCharArray();
        for (int i = random.nextInt(3); i >= 0; i--) {
            int place = 1 + random.nextInt(Math.max(1, bytes.length - 3));
            bytes[place] = (char) (random.nextBoolean() ? random.nextInt(256) : bytes[place] ^ 1 << random.nextInt(8));
        }
        return Payload.withChecksum(new String(bytes));
    }

    private static List<String> fromScript(int protocol, List<String> request) {
        List<String> words = new ArrayList<>(
                List.of("EVAL", "redis.setresp(" + protocol + ") return redis.pcall(unpack(ARGV))", "0"));
        words.addAll(request);
        return words;
    }

    private static Throwable cause(Throwable bug) {
        return bug.getCause() == null ? bug : cause(bug.getCause());
    }

    /** Returns the location of the throw, which identifies the bug. */
    private static String place(Throwable bug) {
        return Arrays.stream(cause(bug).getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("dev.balsa"))
                .limit(2)
                .toList()
                .toString();
    }

    private static String trace(Throwable bug) {
        return cause(bug)
                + Arrays.stream(cause(bug).getStackTrace()).limit(9).toList().toString() + "\n";
    }
}
