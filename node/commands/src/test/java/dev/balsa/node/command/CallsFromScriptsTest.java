package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls every request of the transcripts from a script. The reply must convert to the same Lua value as in Redis. */
@Integration
class CallsFromScriptsTest {
    /** Makes nil and false distinguishable; a client receives the same reply for both. */
    private static final String SCRIPT = """
            local function shown(v)
              if type(v) == 'table' then for k, x in pairs(v) do v[k] = shown(x) end return v end
              return (v == nil or type(v) == 'boolean') and '<' .. tostring(v) .. '>' or v
            end
            return shown(redis.pcall(unpack(ARGV)))""";

    private final Differences differences = new Differences();

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void a_command_gives_a_script_what_it_gives_it_in_redis(int protocol) throws IOException {
        RedisServer.require();
        List<String> wrong = new ArrayList<>();
        try (RedisConnection redis = new RedisConnection();
                EngineServer ours = new EngineServer(System.currentTimeMillis())) {
            ours.as72(redis.isAs72());
            for (Transcript transcript : TranscriptTest.transcripts().toList()) {
                play(transcript, protocol, redis, ours, wrong);
            }
        }
        assertThat(wrong).isEmpty();
    }

    private void play(Transcript transcript, int protocol, RedisConnection redis, EngineServer ours, List<String> wrong)
            throws IOException {
        redis.call("FLUSHALL");
        ours.call("FLUSHALL");
        List<Transcript.Step> steps = transcript.steps();
        Queue<Reply> theirs = new ArrayDeque<>();
        int unread = 0;
        for (Transcript.Step step : steps) {
            // Let time pass only after Redis has executed the preceding requests.
            for (; !step.before().isEmpty() && unread > 0; unread--) {
                theirs.add(redis.receive());
            }
            Transcript.pass(step, redis);
            redis.send(fromScript(protocol, step.request()));
            unread++;
        }
        for (; unread > 0; unread--) {
            theirs.add(redis.receive());
        }
        for (Transcript.Step step : steps) {
            Transcript.pass(step, ours);
            Reply our = ours.call(fromScript(protocol, step.request()));
            Reply their = theirs.remove();
            boolean any = step.differs() || step.cuts() || step.any() || isLeftOut(step.request());
            // Redis orders the entries of a map differently.
            boolean same = Differences.sorted(our).equals(Differences.sorted(their)) || Payload.sameNumbers(our, their);
            if (!any && !same && !differences.allow(step.request(), our, their)) {
                wrong.add(transcript + " " + step.request() + "\nours   " + our.shown() + "\ntheirs " + their.shown());
            }
        }
    }

    @Test
    void a_nil_array_is_false_in_resp2_and_nil_in_resp3() throws IOException {
        try (EngineServer ours = new EngineServer(1)) {
            for (List<String> request : List.of(
                    List.of("LPOP", "none", "3"),
                    List.of("LMPOP", "1", "none", "LEFT"),
                    List.of("XREAD", "STREAMS", "none", "0"),
                    List.of("BZMPOP", "0", "1", "none", "MIN"))) {
                assertThat(ours.call(fromScript(2, request)).shown()).isEqualTo("\"<false>\"");
                assertThat(ours.call(fromScript(3, request)).shown()).isEqualTo("\"<nil>\"");
            }
        }
    }

    /** Redis rejects BLOCK in scripts; Balsa returns without blocking, as for BLPOP. */
    private static boolean isLeftOut(List<String> request) {
        String name = request.getFirst().toUpperCase(Locale.ROOT);
        return name.matches("BALSA|DEBUG") || name.startsWith("XREAD") && request.contains("BLOCK");
    }

    private static List<String> fromScript(int protocol, List<String> request) {
        List<String> words = new ArrayList<>(List.of("EVAL", "redis.setresp(" + protocol + ") " + SCRIPT, "0"));
        words.addAll(request);
        return words;
    }
}
