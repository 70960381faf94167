package dev.balsa.node.aof;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values are equal if clients cannot distinguish them, however they were built. */
class ContentDigestTest {
    private static final long ARENA_BYTES = 1L << 30;

    private static Map<String, ContentDigest> digest(List<String> commands) {
        try (ReplicaState state = new ReplicaState(2, ARENA_BYTES)) {
            state.keyspace().time(1_000, 1_000);
            for (String command : commands) {
                Args words = Args.of(command.split(" "));
                RespWriter reply = new RespWriter(256);
                Objects.requireNonNull(Commands.TABLE.find(words)).run(Commands.call(state, words, reply));
                assertThat((char) reply.array()[0]).as(command).isNotEqualTo('-');
            }
            try (StateSnapshot view = state.snapshot()) {
                return ContentDigest.byKey(view.data());
            }
        }
    }

    /** @param size the number of elements, which selects the compact or the large encoding */
    private static List<String> members(int size) {
        List<String> commands = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            commands.add("SADD set m" + i);
            commands.add("SADD numbers " + i);
            commands.add("HSET hash f" + i + " " + i);
            commands.add("ZADD zset " + i * 0.5 + " m" + i);
        }
        return commands;
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 2_000})
    void the_order_of_writes_does_not_count_and_each_value_does(int size) {
        List<String> there = new ArrayList<>(members(size));
        List<String> here = new ArrayList<>(members(size).reversed());
        for (int i = 0; i < size; i++) {
            there.add("RPUSH list " + i);
            here.add("LPUSH list " + (size - 1 - i));
            there.add("XADD stream " + (i + 1) + "-0 f v" + i);
            here.add("XADD stream " + (i + 1) + "-0 f v" + i);
        }
        // A value keeps its large encoding once it has been converted.
        here.addAll(List.of("SADD numbers x", "SREM numbers x", "SET text 1", "APPEND text 2"));
        there.add("SET text 12");
        assertThat(digest(here)).isEqualTo(digest(there)).isNotEmpty();
        for (String change : List.of(
                "HSET hash f1 x",
                "SREM set m1",
                "ZINCRBY zset 0.5 m1",
                "LSET list 0 x",
                "LSET list 1 0",
                "XDEL stream 1-0",
                "SADD numbers x",
                "PEXPIREAT text 5000",
                "XGROUP CREATE stream g 0",
                "SET text 13")) {
            List<String> changed = new ArrayList<>(there);
            changed.add(change);
            assertThat(digest(changed)).as(change).isNotEqualTo(digest(there));
        }
    }
}
