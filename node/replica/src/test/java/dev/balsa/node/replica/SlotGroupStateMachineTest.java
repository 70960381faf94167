package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlotGroupStateMachineTest extends LoopSteps {
    private final SlotGroup group =
            newGroup(new ReplicaState(16, 1 << 30), new Surroundings(System::currentTimeMillis), System::nanoTime);
    private final SlotGroupStateMachine machine = newMachine(group, failure -> answers.add(failure.toString()));

    @Test
    void entries_that_wait_when_a_replica_is_closed_are_not_applied_to_its_freed_memory() {
        onLoop(() -> {
            group.open(raft);
            machine.apply(1, 1, increment(), null);
            group.applied().execute(machine::close);
            machine.apply(2, 1, increment(), null);
            group.applied()
                    .execute(() -> answers.add("applied " + group.runner().appliedIndex()));
        });
        awaitOnLoop(() -> !answers.isEmpty());
        assertThat(answers).containsExactly("applied 1");
    }

    @Test
    void a_new_leader_is_reported_before_the_queued_entries_are_applied() {
        onLoop(() -> {
            group.open(raft);
            machine.apply(1, 1, increment(), null);
            machine.following("successor", 2);
            answers.add("applied " + group.runner().appliedIndex());
            group.applied().execute(machine::close);
        });

        assertThat(answers).containsExactly("successor", "applied 0");
    }

    @Test
    void a_view_that_outlives_the_loop_is_released() {
        StateSnapshot view = group.state().snapshot();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();

        machine.release(view);

        assertThat(group.keyspace().snapshotOpen()).isFalse();
        machine.close();
    }

    private static ByteBuffer increment() {
        EntryWriter entry = new EntryWriter();
        entry.append(Args.of("INCR", "n"), 0);
        return entry.finish(1, 1);
    }
}
