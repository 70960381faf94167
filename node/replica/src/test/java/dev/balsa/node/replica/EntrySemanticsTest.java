package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.testkit.FakeRequest;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The log selects the semantics of a write, also on a leader that answers reads ahead of the entry. */
class EntrySemanticsTest {
    private final EventLoop loop = new DefaultEventLoop();
    private final List<String> outcomes = new ArrayList<>();

    @Test
    void a_read_ahead_of_an_entry_does_not_raise_the_cluster_level_of_its_writes() {
        Args read = Args.of("GET", "key");
        Args write = Args.of("INCREX", "key");
        Batch batch = new Batch();
        batch.addWrite(request(write), write);
        batch.version(ClusterVersion.V2);
        ByteBuffer entry = batch.finish(1, 1);
        try (ReplicaState leader = new ReplicaState(1, 1 << 30);
                ReplicaState follower = new ReplicaState(1, 1 << 30)) {
            EntryRunner runner = runner(leader);
            runner.beginEntry(1, entry.duplicate());
            assertThat(runner.read(request(read), read, 1)).isTrue();
            runner.apply(1, batch);
            runner(follower).apply(1, 1, entry.duplicate());

            assertThat(leader.keyspace().database(0).size())
                    .isEqualTo(follower.keyspace().database(0).size());
            assertThat(outcomes.getLast()).startsWith("-ERR");
        }
    }

    private EntryRunner runner(ReplicaState state) {
        return new EntryRunner(state, new LongReplies(loop), (_, _, _) -> {}, () -> 0);
    }

    private Request request(Args args) {
        return new FakeRequest(
                loop, Objects.requireNonNull(Commands.TABLE.find(args)).spec()) {
            @Override
            protected void ended(String outcome) {
                outcomes.add(outcome);
            }
        };
    }
}
