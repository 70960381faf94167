package dev.balsa.node.replica;

import static org.awaitility.Awaitility.await;

import dev.balsa.node.command.Commands;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.testkit.FakeRequest;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/** Base class for tests that drive a group's event loop and log step by step. */
abstract class LoopSteps {
    private static final SlotGroupConfig CONFIG = new SlotGroupConfig(
            16, 1 << 30, 1 << 20, 4096, 1 << 20, 8, 1 << 20, 1000, 1 << 20, () -> 1 << 30, 1 << 30, false);

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    final EventLoop loop = loops.next();
    final ScriptedRaft raft = new ScriptedRaft();
    /** The outcomes of requests, in order. */
    final List<String> answers = new ArrayList<>();

    long index;
    long term = 1;

    @AfterEach
    void endLoop() {
        var _ = loops.shutdownGracefully();
    }

    final SlotGroup newGroup(ReplicaState state, GroupEnvironment environment, LongSupplier nanos) {
        var runner = new EntryRunner(state, new LongReplies(loop), (_, _, _) -> {}, nanos);
        return new SlotGroup("g0", CONFIG, loop, environment, runner, 42);
    }

    /** Creates a state machine that adds each new leader to the answers. */
    final SlotGroupStateMachine newMachine(SlotGroup group, Consumer<Throwable> onFailure) {
        var parts = new SlotGroupStateMachine.Parts(
                () -> new ReplicaState(16, 1 << 30),
                loop,
                new SnapshotTrigger(() -> 1 << 30, () -> {}),
                new SlotGroupStateMachine.Views(),
                new SavedState(),
                (_, leader) -> answers.add(leader),
                "self",
                onFailure);
        return new SlotGroupStateMachine(group, CONFIG, parts);
    }

    /** Submits a command whose words are separated by spaces. Its answer is the command followed by the outcome. */
    final void submit(SlotGroup group, long client, String line) {
        Args args = Args.of(line.split(" ", -1));
        var request = new FakeRequest(
                loop, Objects.requireNonNull(Commands.TABLE.find(args)).spec()) {
            @Override
            public long clientId() {
                return client;
            }

            @Override
            protected void ended(String outcome) {
                answers.add(line + " " + outcome.strip().replace("\r\n", " "));
            }

            @Override
            public void notExecuted(Refusal refusal, Args refused) {
                answers.add(line + " " + refusal.getClass().getSimpleName());
            }
        };
        onLoop(() -> group.submit(request, args));
    }

    final void lead(SlotGroup group) {
        onLoop(() -> {
            group.open(raft);
            group.leaderStart();
        });
    }

    /** Runs a step in one event loop iteration, followed by the tasks that it scheduled. */
    final void onLoop(Runnable step) {
        loop.submit(step).syncUninterruptibly();
        loop.submit(() -> {}).syncUninterruptibly();
    }

    final void awaitOnLoop(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() -> loop.submit(condition).get());
    }

    /** Completes a ReadIndex round: a quorum has confirmed the leader for the pending reads. */
    final void roundReady() {
        awaitOnLoop(() -> !raft.rounds.isEmpty());
        raft.rounds.remove().ready(index);
        onLoop(() -> {});
        onLoop(() -> {});
    }

    /** A node without limits or peers. */
    static class Surroundings implements GroupEnvironment {
        private final LongSupplier wallMillis;

        Surroundings(LongSupplier wallMillis) {
            this.wallMillis = wallMillis;
        }

        @Override
        public LongSupplier wallMillis() {
            return wallMillis;
        }

        @Override
        public String clusterAddress(@Nullable String raftAddress) {
            return "";
        }

        @Override
        public long overMemoryBytes() {
            return 0;
        }

        @Override
        public EvictionSettings eviction() {
            return EvictionSettings.DEFAULT;
        }

        @Override
        public EncodingLimits encodingLimits() {
            return EncodingLimits.DEFAULT;
        }
    }
}
