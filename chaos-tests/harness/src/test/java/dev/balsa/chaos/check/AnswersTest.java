package dev.balsa.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.history.Recorder;
import dev.balsa.chaos.history.Value;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Detection of unanswered clients, unexpected replies, and markers that were written too rarely. */
class AnswersTest {
    private final Recorder recorder = new Recorder(System::nanoTime);

    private Verdict judge() {
        return new Answers(new EachKey(new SetMembers(), Set.of("add", "read"))).check(recorder.history());
    }

    @Test
    void refusals_and_broken_connections_are_answers_too() {
        recorder.invoke(0, "run", Value.word("get"));
        recorder.fail(0, "run", Value.word("get"), "CLUSTERDOWN The cluster is down");
        recorder.invoke(0, "run", Value.word("get"));
        recorder.info(0, "run", Value.word("get"), "connection closed");
        assertThat(judge().anomalies()).isEmpty();
    }

    @Test
    void a_client_that_waits_in_vain_is_reported() {
        recorder.invoke(0, "run", Value.word("blpop"));
        recorder.info(0, "run", Value.word("blpop"), Answers.NONE + " to BLPOP k 0.1");
        assertThat(judge().anomalies()).singleElement().satisfies(found -> {
            assertThat(found.name()).isEqualTo("no answer");
            assertThat(found.explanation()).contains("BLPOP k 0.1");
        });
    }

    @Test
    void internal_errors_are_reported_once_each() {
        for (int i = 0; i < 3; i++) {
            recorder.invoke(0, "run", Value.word("lpop"));
            recorder.fail(0, "run", Value.word("lpop"), "ERR internal error in 'lpop': java.lang.NullPointerException");
        }
        assertThat(judge().anomalies()).extracting(Verdict.Anomaly::name).containsExactly("internal error");
    }

    @Test
    void marks_are_judged_by_list() {
        assertThat(Lines.found(
                        new EachKey(new SetMembers(), Set.of("add", "read")),
                        "0 invoke run :get",
                        "0 ok run :get",
                        "0 invoke add [0 1]",
                        "0 ok add [0 1]",
                        "0 invoke add [1 2]",
                        "0 ok add [1 2]",
                        "0 invoke read [1 nil]",
                        "0 ok read [1 [2]]"))
                .isEmpty();
        assertThat(Lines.found(
                        new EachKey(new SetMembers(), Set.of("add", "read")),
                        "0 invoke add [0 1]",
                        "0 ok add [0 1]",
                        "0 invoke read [0 nil]",
                        "0 ok read [0 []]",
                        "0 invoke add [1 2]",
                        "0 info add [1 2]",
                        "0 invoke read [1 nil]",
                        "0 ok read [1 [2 2]]"))
                .containsExactly("lost", "twice");
    }
}
