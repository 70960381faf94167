package dev.balsa.proxy.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.command.SpecReply;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.backend.RouteLimits;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.task.LoopClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The messages of one MSET over three groups. The test answers each message, and sets the time. */
class TransactionCoordinatorTest implements GroupClient, LoopClock, RouteLimits {
    private static final String NO_VALUES = "*0\r\n";
    private static final String COMMITTED = "*2\r\n+OK\r\n*0\r\n";
    private static final long TIMEOUT_MILLIS = 5_000;

    private final ArrayDeque<Message> network = new ArrayDeque<>();
    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private final List<TransactionResult> results = new ArrayList<>();
    private long millis;

    private record Message(int group, Args args, Consumer<Response> then) {
        void reply(String resp) {
            then.accept(new Response.Reply(resp.getBytes(StandardCharsets.US_ASCII)));
        }

        void lose() {
            then.accept(new Response.Unknown("connection lost"));
        }

        long transaction() {
            return args.number(2);
        }
    }

    private Message next(InternalCommand command, int group) {
        Message message = network.remove();
        assertThat(message.args.text(1) + " to " + message.group).isEqualTo(command.word() + " to " + group);
        return message;
    }

    @BeforeEach
    void start() throws IOException {
        try (InputStream table = Objects.requireNonNull(SpecReply.class.getResourceAsStream("command-resp2.bin"))) {
            new TransactionCoordinator(0)
                    .run(
                            this,
                            new CrossGroupCommand(
                                    new CommandIndex(SpecReply.read(table.readAllBytes())),
                                    0,
                                    Args.of("MSET", "a", "1", "c", "2", "b", "3")),
                            results::add);
        }
        next(InternalCommand.TXN_FORGET, 2).reply(":1000\r\n");
    }

    /** Returns the commit. */
    private Message prepare() {
        for (int participant = 0; participant < 2; participant++) {
            assertThat(network).as("locks are taken one at a time").hasSize(1);
            next(InternalCommand.TXN_PREPARE, participant).reply(NO_VALUES);
        }
        return next(InternalCommand.TXN_COMMIT, 2);
    }

    private void release() {
        next(InternalCommand.TXN_RELEASE, 0).reply(":1\r\n");
        next(InternalCommand.TXN_RELEASE, 1).reply(":1\r\n");
    }

    @Test
    void the_client_gets_its_reply_at_the_commit_and_the_record_stays_until_the_release() {
        Message commit = prepare();
        assertThat(network).isEmpty();
        assertThat(results).isEmpty();
        commit.reply(COMMITTED);
        assertThat(results).singleElement().isInstanceOf(TransactionResult.Committed.class);
        assertThat(timers).isEmpty();
        release();
        timers.remove().run();
        assertThat(next(InternalCommand.TXN_FORGET, 2).transaction()).isEqualTo(commit.transaction());
    }

    @Test
    void a_lost_prepare_is_released_and_repeated_under_a_new_id() {
        next(InternalCommand.TXN_PREPARE, 0).reply(NO_VALUES);
        Message lost = next(InternalCommand.TXN_PREPARE, 1);
        lost.lose();
        release();
        timers.remove().run();
        assertThat(prepare().transaction()).isNotEqualTo(lost.transaction());
    }

    @Test
    void an_error_before_the_commit_aborts() {
        next(InternalCommand.TXN_PREPARE, 0).reply(NO_VALUES);
        next(InternalCommand.TXN_PREPARE, 1).reply("-OOM full\r\n");
        release();
        assertThat(results).containsExactly(new TransactionResult.Aborted("OOM full"));
    }

    @Test
    void a_commit_whose_reply_is_lost_is_not_repeated() {
        prepare().lose();
        next(InternalCommand.TXN_OUTCOME, 2).reply(COMMITTED);
        release();
        assertThat(results).singleElement().isInstanceOf(TransactionResult.Committed.class);
    }

    @Test
    void a_commit_that_has_not_run_is_repeated() {
        prepare().lose();
        next(InternalCommand.TXN_OUTCOME, 2).reply("*-1\r\n");
        release();
        timers.remove().run();
        prepare().reply(COMMITTED);
        assertThat(results).singleElement().isInstanceOf(TransactionResult.Committed.class);
    }

    @Test
    void the_locks_stay_if_the_outcome_remains_unknown() {
        prepare().lose();
        next(InternalCommand.TXN_OUTCOME, 2).lose();
        millis += TIMEOUT_MILLIS + 1;
        timers.remove().run();
        next(InternalCommand.TXN_OUTCOME, 2).lose();
        assertThat(results).singleElement().isInstanceOf(TransactionResult.Unknown.class);
        assertThat(network).isEmpty();
    }

    @Override
    public SlotMap slots() {
        return new SlotMap(slot -> slot * 3 / Slots.COUNT);
    }

    @Override
    public IntStream groups() {
        return IntStream.range(0, 3);
    }

    @Override
    public long routeTimeoutMillis() {
        return TIMEOUT_MILLIS;
    }

    @Override
    public long busyWaitMillis() {
        return TIMEOUT_MILLIS;
    }

    @Override
    public void send(int group, List<byte[]> words, Consumer<Response> then) {
        network.add(new Message(group, RequestBytes.request(words), then));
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
}
