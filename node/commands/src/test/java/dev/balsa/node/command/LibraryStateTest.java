package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.LoggedReplica.Entry;
import dev.balsa.proto.log.ClusterVersion;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each call opens its library again, so a function must not leave a change there. */
class LibraryStateTest {
    private final LoggedReplica replica = new LoggedReplica(new HashMap<>(), true);

    @AfterEach
    void close() {
        replica.close();
    }

    private String call(ClusterVersion version, String body) {
        String library = """
                #!lua name=l
                local count, unset, power, t = 0, nil, 1 ^ (1 / 0), {a = {1}}
                t.self = t
                local function increment() count = count + 1 end
                redis.register_function('f', function() redis.call('SET', 'k', 1) %s return 1 end)""".formatted(body);
        replica.apply(new Entry(version, 1, 1, List.of("FUNCTION", "LOAD", library)));
        return replica.apply(new Entry(version, 2, 2, List.of("FCALL", "f", "0")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "count = count + 1",
                "increment()",
                "increment() error('own')",
                "unset = {}",
                "t.b = 1",
                "t.a = nil",
                "t.a[1] = 2",
                "table.insert(t.a, 2)",
                "setmetatable(t, {})"
            })
    void a_change_that_would_be_lost_is_refused_and_rolled_back(String body) {
        assertThat(call(ClusterVersion.NEWEST, body)).startsWith("-ERR the function has changed a variable");
        assertThat(replica.read(0, 0, List.of("EXISTS", "k"))).isEqualTo(":0\r\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local own = {t} own[2] = count",
                "increment() count = 0",
                "t.b = 1 t.b = nil for _ in pairs(t) do end",
                "unset = unset or math.floor",
                "unset = cjson",
                "assert(power == 1)"
            })
    void a_function_may_use_the_state_of_its_library(String body) {
        assertThat(call(ClusterVersion.NEWEST, body)).isEqualTo(":1\r\n");
    }

    @Test
    void entries_of_cluster_version_4_discard_the_change() {
        assertThat(call(ClusterVersion.V4, "increment()")).isEqualTo(":1\r\n");
    }
}
