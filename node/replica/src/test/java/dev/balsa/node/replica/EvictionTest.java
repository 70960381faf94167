package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.state.ReplicaState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EvictionTest extends LoopSteps {
    private final ReplicaState state = new ReplicaState(16, 1 << 30);
    private final SlotGroup group;
    private volatile EvictionSettings settings = EvictionSettings.DEFAULT;
    private volatile long overBytes;

    EvictionTest() {
        var environment = new Surroundings(() -> 1_000_000) {
            @Override
            public long overMemoryBytes() {
                return state.keyspace().database(0).size() > 0 ? overBytes : 0;
            }

            @Override
            public EvictionSettings eviction() {
                return settings;
            }
        };
        group = newGroup(state, environment, () -> 0);
    }

    @AfterEach
    void close() {
        onLoop(() -> {
            group.close();
            state.close();
        });
    }

    private void write(String line) {
        answers.clear();
        submit(group, 1, line);
        awaitOnLoop(() -> {
            var next = raft.proposed.poll();
            if (next != null) {
                group.apply(++index, term, next.entry(), next.proposal());
            }
            return !answers.isEmpty();
        });
    }

    @Test
    void a_policy_that_changes_together_with_the_limit_applies_before_the_group_is_told() {
        lead(group);
        write("SET old 1");
        overBytes = 1;
        write("SET new 1");
        assertThat(answers).singleElement().asString().startsWith("SET new 1 -OOM");

        settings = settings.with("maxmemory-policy", "allkeys-random");
        write("SET new 1");

        assertThat(answers).containsExactly("SET new 1 +OK");
    }
}
