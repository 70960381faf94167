package dev.balsa.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Constraints on the generated commands. */
class RandomCommandsTest {
    private static final int MANY = 40_000;
    private static final Set<String> BLOCKING =
            Set.of("BLPOP", "BRPOP", "BLMOVE", "BRPOPLPUSH", "BZPOPMIN", "BZPOPMAX");

    @Test
    void they_cover_every_type_and_harm_no_other_workload() {
        RandomCommands commands = new RandomCommands(new Random(1));
        Set<String> names = new HashSet<>();
        for (int i = 0; i < MANY; i++) {
            List<String> command = commands.next();
            names.add(command.getFirst().toLowerCase(Locale.ROOT));
            if (BLOCKING.contains(command.getFirst())) {
                assertThat(command.getLast())
                        .as("%s would wait for ever", command)
                        .doesNotMatch("0+(\\.0*)?|\\.0+");
            }
        }
        assertThat(names)
                .hasSizeGreaterThan(150)
                .contains(
                        "set", "lpop", "zadd", "hset", "sadd", "xadd", "setbit", "pfadd", "geoadd", "blpop", "copy",
                        "xgroup", "hexpire", "sort")
                .doesNotContain(
                        "flushall",
                        "flushdb",
                        "swapdb",
                        "select",
                        "config",
                        "shutdown",
                        "migrate",
                        "debug",
                        "script",
                        "function",
                        "client",
                        "subscribe",
                        "multi",
                        "acl",
                        "failover",
                        "replicaof");
    }

    @Test
    void a_seed_repeats_them() {
        RandomCommands one = new RandomCommands(new Random(5));
        RandomCommands other = new RandomCommands(new Random(5));
        for (int i = 0; i < 100; i++) {
            assertThat(one.next()).isEqualTo(other.next());
        }
    }
}
