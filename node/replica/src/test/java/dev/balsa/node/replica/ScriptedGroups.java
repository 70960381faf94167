package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.backend.RouteLimits;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.task.LoopClock;
import dev.balsa.proxy.twophase.CrossGroupCommand;
import dev.balsa.proxy.twophase.GroupClient;
import dev.balsa.proxy.twophase.TransactionCoordinator;
import dev.balsa.proxy.twophase.TransactionResult;
import io.netty.channel.DefaultEventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The state machines of a few groups, and the frontend's two-phase commit between them. The test delivers each message,
 * which becomes one log entry, and sets the time. Owned by the test's thread.
 */
final class ScriptedGroups implements GroupClient, LoopClock, RouteLimits, AutoCloseable {
    private static final CommandIndex COMMANDS = new CommandIndex(
            Commands.TABLE.all().stream().map(row -> row.spec()).toList());
    private static final long MEMORY_BYTES = 1L << 30;

    final ArrayDeque<Message> network = new ArrayDeque<>();
    final ClusterVersion[] versions;
    long millis = 1_000_000;
    long logBytes;

    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final TransactionCoordinator coordinator = new TransactionCoordinator(0);
    private final List<EntryRunner> runners = new ArrayList<>();
    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private final SlotMap slots;
    private long index;
    private String result = "";

    record Message(int group, Args args, Consumer<Response> then) {}

    ScriptedGroups(int count) {
        slots = new SlotMap(slot -> slot * count / Slots.COUNT);
        versions = new ClusterVersion[count];
        Arrays.fill(versions, ClusterVersion.NEWEST);
        for (int group = 0; group < count; group++) {
            BitSet own = slots.slotsOf(group);
            runners.add(new EntryRunner(
                    new ReplicaState(1, MEMORY_BYTES),
                    new LongReplies(loop),
                    (_, _, _) -> {},
                    () -> 0,
                    new ScriptReach(List.of(new SlotRange(own.nextSetBit(0), own.length() - 1)))));
        }
    }

    /** Runs a command in the group of its first argument. */
    String call(String command) {
        return call(slots.groupOf(words(command).copy(1)), command);
    }

    String call(int group, String command) {
        return apply(group, words(command)) instanceof Response.Reply(byte[] bytes) ? text(bytes) : "refused";
    }

    /** Watches a key, and returns the arguments that EXEC needs for it. */
    String watch(String key) {
        return "1 0 " + key + " "
                + call(slots.groupOf(words(key).copy(0)), "BALSA WATCH " + key).replace("*1 :", "");
    }

    /** Encodes a transaction as the frontend does. */
    static String multi(String watches, String... commands) {
        return "BALSA EXEC " + watches
                + Stream.of(commands)
                        .map(command -> " 0 " + words(command).count() + " " + command)
                        .collect(Collectors.joining());
    }

    /** Starts a two-phase commit. */
    ScriptedGroups start(String command) {
        result = "";
        coordinator.run(
                this,
                new CrossGroupCommand(COMMANDS, 0, words(command)),
                outcome -> result =
                        outcome instanceof TransactionResult.Committed(byte[] reply) ? text(reply) : "" + outcome);
        return this;
    }

    /** Delivers messages until the next one is of this kind. */
    void runUntil(InternalCommand next) {
        while (network.isEmpty() || !next.is(network.getFirst().args)) {
            assertThat(step()).as("%s is sent", next).isTrue();
        }
    }

    /** Delivers all messages, and returns the result for the client. */
    String finish() {
        for (int steps = 0; step(); steps++) {
            assertThat(steps).isLessThan(10_000);
        }
        return result;
    }

    /** Delivers a message, or else runs a timer. Returns false if there is neither. */
    boolean step() {
        Message next = network.poll();
        Runnable action = next == null ? timers.poll() : () -> next.then.accept(apply(next.group, next.args));
        if (action != null) {
            action.run();
        }
        return action != null;
    }

    Response apply(int group, Args args) {
        var command = Objects.requireNonNull(Commands.TABLE.find(args));
        if (versions[group].isBelow(command.since())) {
            return new Response.Reply(ReplyBytes.error(ErrorCode.NO_BRANCHES.line()));
        }
        List<Response> responses = new ArrayList<>();
        Batch batch = new Batch();
        batch.addWrite(new InternalRequest(command.spec(), loop, responses::add), args);
        batch.version(versions[group]);
        ByteBuffer entry = batch.finish(millis, ++index);
        logBytes += entry.remaining();
        runners.get(group).beginEntry(1, entry);
        runners.get(group).apply(index, batch);
        state(group).keyspace().removeDue(Integer.MAX_VALUE);
        return responses.getFirst();
    }

    ReplicaState state(int group) {
        return runners.get(group).state();
    }

    /** Replaces the state of a group with one loaded from its snapshot. */
    void restart(int group, Path parent) throws IOException {
        Path directory = Files.createTempDirectory(parent, "snapshot");
        try (ReplicaState old = state(group);
                StateSnapshot view = old.snapshot()) {
            SnapshotFiles.write(directory, view, new SnapshotFiles.SaveOptions(0, 0, true, Long.MAX_VALUE));
            ReplicaState restored = new ReplicaState(1, MEMORY_BYTES);
            runners.get(group).restore(restored, index, SnapshotFiles.load(directory, restored));
        }
    }

    private static Args words(String command) {
        return Args.of(command.split(" ", -1));
    }

    private static String text(byte[] reply) {
        return new String(reply, StandardCharsets.ISO_8859_1).strip().replace("\r\n", " ");
    }

    @Override
    public void send(int group, List<byte[]> words, Consumer<Response> then) {
        network.add(new Message(group, RequestBytes.request(words), then));
    }

    @Override
    public SlotMap slots() {
        return slots;
    }

    @Override
    public IntStream groups() {
        return IntStream.range(0, runners.size());
    }

    @Override
    public RouteLimits limits() {
        return this;
    }

    @Override
    public LoopClock clock() {
        return this;
    }

    @Override
    public int protocol() {
        return 2;
    }

    @Override
    public GroupClient in(int database) {
        return this;
    }

    @Override
    public long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public void schedule(long delayMillis, Runnable task) {
        timers.add(task);
    }

    @Override
    public long routeTimeoutMillis() {
        return 5_000;
    }

    @Override
    public long busyWaitMillis() {
        return 0;
    }

    @Override
    public void close() {
        runners.forEach(runner -> runner.state().close());
        var _ = loop.shutdownGracefully();
    }
}
