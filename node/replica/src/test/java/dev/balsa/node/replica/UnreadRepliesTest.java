package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import io.netty.channel.DefaultEventLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An entry is applied even if the replies to its commands exceed the heap; the values are stored off-heap. */
class UnreadRepliesTest {
    private static final int VALUE_BYTES = 100 << 20;
    private static final int READS = 30;
    private static final int ELEMENT_BYTES = 64 << 20;

    private final ReplicaState state = new ReplicaState(16, 1L << 30);
    private final EntryRunner runner =
            new EntryRunner(state, new LongReplies(new DefaultEventLoop()), (request, args, took) -> {}, () -> 0);
    private long index;

    @Test
    void a_transaction_reads_more_than_the_heap_holds_and_writes() {
        apply("SETRANGE", "big", "" + (VALUE_BYTES - 1), "x");
        List<String> words = new ArrayList<>(List.of("BALSA", "EXEC", "0"));
        for (int i = 0; i < READS; i++) {
            words.addAll(List.of("0", "2", "GET", "big"));
        }
        words.addAll(List.of("0", "2", "INCR", "done"));
        apply(words.toArray(new String[0]));
        assertThat(done()).isEqualTo(1);
        state.close();
    }

    @Test
    void a_script_that_reads_more_than_its_memory_ends_by_its_limit() {
        apply("SETRANGE", "big", "" + (VALUE_BYTES - 1), "x");
        apply("EVAL", "redis.call('incr', 'done') redis.pcall('get', 'big') redis.call('incr', 'done')", "0");
        assertThat(done()).isEqualTo(1);
        state.close();
    }

    @Test
    void a_transaction_dumps_a_value_that_fits_no_heap() {
        apply("SETRANGE", "big", "" + (500 << 20), "x");
        apply("BALSA", "EXEC", "0", "0", "2", "DUMP", "big", "0", "2", "INCR", "done");
        assertThat(done()).isEqualTo(1);
        state.close();
    }

    /** The list is built under another name and renamed, so that it appears all at once. */
    @Test
    void a_client_that_waits_gets_more_than_the_heap_holds() {
        EntryWriter entry = new EntryWriter();
        entry.reset();
        entry.append(Args.of("BLMPOP", "0", "1", "queue", "LEFT", "COUNT", "1000"), 0);
        entry.waits();
        runner.apply(++index, 1, entry.finish(1, 1));
        String value = "x".repeat(ELEMENT_BYTES);
        for (int i = 0; i < 8; i++) {
            apply("RPUSH", "list", value);
        }
        apply("RENAME", "list", "queue");
        apply("INCR", "done");
        assertThat(state.waiters().isEmpty()).isTrue();
        assertThat(state.keyspace().database(0).size()).isEqualTo(1);
        assertThat(done()).isEqualTo(1);
        state.close();
    }

    @Test
    void the_dump_for_a_migration_tool_is_limited() {
        apply("SETRANGE", "big", "" + (500 << 20), "x");
        apply("BALSA", "FOLLOW", "big", "VALUE", "0");
        apply("INCR", "done");
        assertThat(done()).isEqualTo(1);
        state.close();
    }

    @Test
    void a_recorder_sees_the_long_reply_of_an_unblocked_command() {
        List<String> whole = new ArrayList<>();
        class Recorder implements ApplyListener, ChangeRecorder {
            @Override
            public void run(Command command, Call call) {
                command.body().run(call);
                if (call.reply().isInArray() && call.reply().length() > 2 << 20) {
                    whole.add(command.word());
                }
            }
        }
        runner.listeners().add(new Recorder());
        EntryWriter entry = new EntryWriter();
        entry.reset();
        entry.append(Args.of("BLPOP", "queue", "0"), 0);
        entry.waits();
        runner.apply(++index, 1, entry.finish(1, 1));

        apply("RPUSH", "queue", "x".repeat(2 << 20));

        assertThat(whole).containsExactly("BLPOP");
        state.close();
    }

    private long done() {
        byte[] key = {'d', 'o', 'n', 'e'};
        return state.keyspace().database(0).integer(state.keyspace().database(0).find(key, 0, key.length));
    }

    private void apply(String... words) {
        EntryWriter entry = new EntryWriter();
        entry.reset();
        entry.append(Args.of(words), 0);
        runner.apply(++index, 1, entry.finish(1, 1));
    }
}
