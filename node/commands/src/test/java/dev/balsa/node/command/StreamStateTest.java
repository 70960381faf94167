package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.RdbReader;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state after random stream requests: under snapshots, in files, and in memory after everything is deleted. */
class StreamStateTest {
    private static final EncodingLimits LIMITS = new EncodingLimits(128, 64, 512, 128, 64, 128, 64, -2, 300, 5, 3000);
    private static final int ROUNDS = 30;
    private static final int REQUESTS = 300;

    private final long seed = Seed.of(StreamStateTest.class);

    @TempDir
    private Path directory;

    @Test
    void a_snapshot_shows_what_was_there_when_it_was_taken() {
        try (ReplicaState one = state();
                ReplicaState other = state()) {
            RandomStreamCommands commands = new RandomStreamCommands(seed);
            for (int round = 0; round < ROUNDS; round++) {
                List<List<String>> requests = next(commands);
                try (StateSnapshot snapshot = one.snapshot()) {
                    run(one, requests, round);
                    assertThat(snapshot.digest()).as("seed %d", seed).isEqualTo(digest(other));
                }
                run(other, requests, round);
                assertThat(digest(one)).as("seed %d", seed).isEqualTo(digest(other));
            }
            one.keyspace().clear();
            while (one.keyspace().reclaim(10)) {}
            assertThat(one.keyspace().space().heapBytes()).as("seed %d", seed).isZero();
            assertThat(one.keyspace().heldBytes()).as("seed %d", seed).isZero();
        }
    }

    @Test
    void a_replica_that_was_restored_goes_on_like_one_that_was_not() throws IOException {
        ReplicaState restored = state();
        try (ReplicaState one = state()) {
            RandomStreamCommands commands = new RandomStreamCommands(seed);
            for (int round = 0; round < ROUNDS; round++) {
                List<List<String>> requests = next(commands);
                assertThat(run(restored, requests, round)).as("seed %d", seed).isEqualTo(run(one, requests, round));
                restored.close();
                restored = state();
                Path file = directory.resolve("dump" + round);
                try (StateSnapshot snapshot = one.snapshot()) {
                    RdbWriter.save(snapshot.data(), file, RdbSaveOptions.plain(1, 1));
                }
                RdbReader.load(file, restored.keyspace(), new IgnoringListener());
                assertThat(digest(restored)).as("seed %d", seed).isEqualTo(digest(one));
            }
        } finally {
            restored.close();
        }
    }

    private static ReplicaState state() {
        ReplicaState state = new ReplicaState(new Keyspace(1, 1L << 30, true));
        state.keyspace().limits(LIMITS);
        return state;
    }

    private static List<List<String>> next(RandomStreamCommands commands) {
        List<List<String>> requests = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            requests.add(commands.next());
        }
        return requests;
    }

    /** Runs the requests at a time derived from the round, and returns their replies. */
    private static List<String> run(ReplicaState state, List<List<String>> requests, int round) {
        List<String> replies = new ArrayList<>();
        RespWriter reply = new RespWriter(1024);
        for (int i = 0; i < requests.size(); i++) {
            long now = 1_767_225_600_000L + round * 10_000L + i;
            state.keyspace().time(now, now);
            Args args = Args.of(requests.get(i).toArray(new String[0]));
            Command command = Commands.TABLE.find(args);
            if (command != null && command.spec().accepts(args.count()) && !command.isServedElsewhere()) {
                reply.reset();
                command.body().run(Commands.call(state, args, reply).next(0, i));
                replies.add(Arrays.toString(reply.copy()));
            }
        }
        return replies;
    }

    private static DataDigest digest(ReplicaState state) {
        try (StateSnapshot snapshot = state.snapshot()) {
            return snapshot.digest();
        }
    }
}
