package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Sends the requests of the transcripts, each with one defect: an argument that is not a number, out of range, empty,
 * missing, surplus, or a key of another type. The error must match that of a redis-server exactly, and the data must be
 * unchanged. The seed determines the defects and is printed; -Dbalsa.seed=... replays a failure.
 */
@Integration
class BadInputTest {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 10_000);
    private static final List<String> BAD = List.of(
            "",
            "x",
            "-1",
            "1.5",
            "nan",
            "inf",
            "-inf",
            "9223372036854775807",
            "9223372036854775808",
            "-9223372036854775809",
            "4294967296",
            "2147483648",
            "18446744073709551616",
            "1e400",
            " 1",
            "1 ",
            "+1",
            "(",
            "[",
            "$",
            "*",
            "1-1-1",
            "\0",
            "\u00ff",
            "list",
            "set",
            "string",
            "zset",
            "hash",
            "stream");
    /** One key of every type, to provoke type errors. */
    private static final List<List<String>> OTHERS = List.of(
            List.of("RPUSH", "list", "a", "b"),
            List.of("SADD", "set", "a", "1"),
            List.of("SET", "string", "value"),
            List.of("ZADD", "zset", "1", "a"),
            List.of("HSET", "hash", "a", "1"),
            List.of("XADD", "stream", "1-1", "a", "1"));

    private final long seed = Seed.of(BadInputTest.class);
    private final Random random = new Random(seed);
    private final Differences differences = new Differences();

    @Test
    void invalid_input_gets_the_error_of_redis_and_changes_nothing() throws IOException {
        RedisServer.require();
        List<Transcript> transcripts = TranscriptTest.transcripts()
                .filter(transcript -> !transcript.toString().matches("(balsa-|debug-).*"))
                .toList();
        List<String> wrong = new ArrayList<>();
        int errors = 0;
        try (RedisConnection redis = new RedisConnection();
                EngineServer ours = new EngineServer(System.currentTimeMillis())) {
            for (int i = 0; i < REQUESTS; i++) {
                List<Transcript.Step> steps =
                        transcripts.get(random.nextInt(transcripts.size())).steps();
                int step = random.nextInt(steps.size());
                List<String> request = spoiled(steps.get(step).request());
                if (steps.get(step).differs() || isNotAsked(request)) {
                    continue;
                }
                if (request.getFirst().startsWith("EVAL") && request.toString().indexOf('\0') >= 0) {
                    // The error messages of the C Lua compiler are truncated at a NUL byte.
                    continue;
                }
                begin(steps.subList(0, step), redis, ours);
                DataDigest before = digest(ours);
                Reply our = ours.call(request);
                Reply their = redis.call(request);
                errors += our instanceof Reply.Failure ? 1 : 0;
                // A failed script stays cached, and its earlier writes remain.
                boolean keeps = request.getFirst().startsWith("EVAL")
                        || request.getFirst().equals("BALSA");
                if (our instanceof Reply.Failure && !keeps && !digest(ours).equals(before)) {
                    wrong.add(request + " changed something, and said " + our.shown());
                }
                if (!same(request, our, their)) {
                    wrong.add(request + "\nours   " + our.shown() + "\ntheirs " + their.shown());
                }
            }
        }
        assertThat(wrong).as("seed " + seed).isEmpty();
        assertThat(errors).isGreaterThan(REQUESTS / 5);
    }

    /** Sets up the state of both servers before the defective request. */
    private static void begin(List<Transcript.Step> steps, RedisConnection redis, EngineServer ours)
            throws IOException {
        ours.now(System.currentTimeMillis());
        List<List<String>> requests = new ArrayList<>(List.of(List.of("SELECT", "0"), List.of("FLUSHALL")));
        requests.addAll(OTHERS);
        steps.stream()
                .filter(step -> !step.differs() && !isNotAsked(step.request()))
                .forEach(step -> requests.add(step.request()));
        for (List<String> request : requests) {
            redis.send(request);
            ours.call(request);
        }
        for (int i = 0; i < requests.size(); i++) {
            redis.receive();
        }
    }

    private List<String> spoiled(List<String> request) {
        List<String> spoiled = new ArrayList<>(request);
        int place = 1 + random.nextInt(request.size());
        if (place == request.size()) {
            spoiled.add(BAD.get(random.nextInt(BAD.size())));
        } else if (random.nextInt(6) == 0) {
            spoiled.remove(place);
        } else {
            spoiled.set(place, BAD.get(random.nextInt(BAD.size())));
        }
        return spoiled;
    }

    /** Returns whether Redis might block because the timeout is a valid number. Blocking is not tested here. */
    private static boolean mayWait(List<String> request) {
        String name = request.getFirst().toUpperCase(Locale.ROOT);
        String timeout = name.matches("B[LZ]MPOP") && request.size() > 1 ? request.get(1) : request.getLast();
        return name.matches("B[LRZ].*") && timeout.matches("\\+?[0-9.]+|1e400|inf")
                || request.stream().anyMatch(word -> word.equalsIgnoreCase("BLOCK"));
    }

    /**
     * Excludes requests that would block Redis, that the frontend serves, that 7.0 does not support, or that create
     * strings of hundreds of megabytes.
     */
    private static boolean isNotAsked(List<String> request) {
        String name = request.getFirst().toUpperCase(Locale.ROOT);
        return mayWait(request)
                || name.equals("SELECT")
                || request.stream().anyMatch(word -> word.matches("(?i)IF(D?)(EQ|NE)")) // since 8.4
                || request.stream().anyMatch(word -> word.contains("os.clock")) // since 7.2
                // Redis truncates an error at a NUL byte.
                || name.matches("EVAL.*|FCALL.*|FUNCTION|SCRIPT")
                        && request.stream().anyMatch(word -> word.indexOf(0) >= 0)
                || name.matches("SETBIT|BITFIELD") && request.stream().anyMatch(word -> word.matches("#?[0-9]{9,10}"));
    }

    private boolean same(List<String> request, Reply our, Reply their) throws IOException {
        // For replies that depend on randomness, iteration order (a cursor) or a clock, only errors are compared. The
        // same holds for scripts, which may return any of these; ScriptDifferentialTest compares their replies.
        boolean left =
                request.getFirst().toUpperCase(Locale.ROOT).matches("SPOP|[HSZ]?SCAN|XADD|EVAL.*|FCALL.*|FUNCTION")
                        && !(our instanceof Reply.Failure)
                        && !(their instanceof Reply.Failure);
        if (their instanceof Reply.Failure(String line) && line.contains("\n")) {
            // Redis 7.2 lets a line feed of an argument into one of its errors; Balsa writes a space, as 7.0 did.
            return our.equals(new Reply.Failure(line.replace('\n', ' ')));
        }
        return left || Differences.refusedHere(request, our) || differences.allow(request, our, their);
    }

    private static DataDigest digest(EngineServer server) {
        try (StateSnapshot snapshot = server.state().snapshot()) {
            return snapshot.digest();
        }
    }
}
