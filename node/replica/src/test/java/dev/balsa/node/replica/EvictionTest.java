package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.testkit.FakeRequest;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EvictionTest extends LoopSteps {
    private final ReplicaState state = new ReplicaState(16, 1 << 30);
    private final SlotGroup group;
    private volatile EvictionSettings settings = EvictionSettings.DEFAULT;
    private volatile long overBytes;

    EvictionTest() {
        var config = new SlotGroupConfig(
                16, 1 << 30, 1 << 20, 4096, 1 << 20, 8, 1 << 20, 1000, 1 << 20, () -> 1 << 30, 1 << 30, false);
        var runner = new EntryRunner(state, new LongReplies(loop), (_, _, _) -> {}, () -> 0);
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
        group = new SlotGroup("g0", config, loop, environment, runner, 42);
    }

    @AfterEach
    void close() {
        onLoop(() -> {
            group.close();
            state.close();
        });
    }

    private void write(String line) {
        Args args = Args.of(line.split(" ", -1));
        var request = new FakeRequest(
                loop, Objects.requireNonNull(Commands.TABLE.find(args)).spec()) {
            @Override
            protected void ended(String outcome) {
                answers.add(outcome.strip());
            }
        };
        answers.clear();
        onLoop(() -> group.submit(request, args));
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
        assertThat(answers).singleElement().asString().startsWith("-OOM");

        settings = settings.with("maxmemory-policy", "allkeys-random");
        write("SET new 1");

        assertThat(answers).containsExactly("+OK");
    }
}
