package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.LoggedReplica.Entry;
import dev.balsa.proto.log.ClusterVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The number of subscribers passes through the log only if a script uses it. */
class ScriptPublishTest {
    /** The loops are long enough for their function to be compiled. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            V5 | redis.call('PUBLISH', 'a', 1)                                      | 0
            V5 | for i = 1, 30000 do redis.pcall(ARGV[1], i, 1) end                 | 0
            V5 | return redis.call('PUBLISH', 'a', 1)                               | 1
            V5 | local _, n = pcall(redis.call, 'PUBLISH', 'a', 1)                  | 1
            V5 | local function f() return redis.call('PUBLISH', 'a', 1) end return 1 + f() | 1
            V5 | for i = 1, 30000 do local n = redis.call(ARGV[1], i % 3, 1) end    | 3
            V4 | return redis.call('PUBLISH', 'a', 1)                               | 0
            """)
    void each_channel_whose_count_is_used_takes_one_entry(ClusterVersion version, String script, int entries) {
        Map<List<Long>, byte[]> logged = new HashMap<>();
        Entry entry = new Entry(version, 1, 1, List.of("EVAL", script, "0", "SPUBLISH"));
        try (LoggedReplica leader = new LoggedReplica(logged, true);
                LoggedReplica follower = new LoggedReplica(logged, false)) {
            assertThat(leader.apply(entry)).doesNotStartWith("-").isEqualTo(follower.apply(entry));
        }
        assertThat(logged).hasSize(entries);
    }
}
