package dev.balsa.node.reshard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.RandomRequests;
import dev.balsa.node.command.ScaledData;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.replica.EntryRunner;
import dev.balsa.node.replica.LongReplies;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.SlotMessages;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.testkit.Seed;
import io.netty.channel.DefaultEventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A large value arrives with every change that it has had during its migration. */
class LargeKeysTest {
    private static final int ELEMENTS_MIN = 200;
    private static final int WIDTH = 10;
    private static final int ROUNDS_PER_REQUEST = 10;
    private static final int WRITES_OF_A_ROUND = 4;
    private static final BitSet SLOTS = Slots.parse("1-16383");
    private static final MoveLimits LIMITS = new MoveLimits(0, 0, 1 << 16, 512);
    private static final ChangedKeys.Name NAME =
            new ChangedKeys.Name(0, ByteBuffer.wrap(ScaledData.KEY.getBytes(StandardCharsets.US_ASCII)));

    private final Random random = new Random(Seed.of(LargeKeysTest.class));
    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final EntryRunner source = replica();
    private final EntryRunner target = replica();
    private long millis = 1_000_000;
    private int batches;

    @BeforeEach
    void beginImport() {
        send(SlotMessages.take(Slots.parse("0"), 1, 1, 1, SLOTS));
    }

    @AfterEach
    void close() {
        source.state().close();
        target.state().close();
        var _ = loop.shutdownGracefully();
    }

    static Stream<ScaledData> values() throws IOException {
        return ScaledData.all().filter(data -> data.fill().contains(", k, "));
    }

    @ParameterizedTest
    @MethodSource("values")
    void each_write_is_forwarded_with_its_effect_or_has_the_value_sent_again(ScaledData data) throws Exception {
        List<ScaledData.Request> listed = data.requests().stream()
                .filter(request -> request.row().spec().isWrite())
                .toList();
        List<CommandSpec> specs =
                listed.stream().map(request -> request.row().spec()).toList();
        RandomRequests generated = new RandomRequests(random.nextLong(), specs, false);
        int elements = fill(data);

        int followed = 0;
        for (int round = 0; round < ROUNDS_PER_REQUEST * listed.size(); round++) {
            List<List<String>> writes = Stream.generate(() -> random.nextInt(3) == 0
                            ? listed.get(random.nextInt(listed.size())).words(elements, WIDTH)
                            : onTheValue(generated.next()))
                    .limit(WRITES_OF_A_ROUND)
                    .toList();
            followed += migrates(writes.getFirst(), writes.subList(1, writes.size())) ? 1 : 0;
        }
        assertThat(followed).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"MAXLEN 200", "MAXLEN = 150", "MINID 30", "MAXLEN ~ 40,LIMIT 120", "MINID ~ 170"})
    void a_stream_is_trimmed_alike_with_its_options_in_any_order(String trim) throws Exception {
        fill(values().filter(data -> data.name().equals("stream")).findAny().orElseThrow());
        write(words("XGROUP DESTROY original unread"));
        for (String references : List.of("", "KEEPREF", "DELREF", "ACKED")) {
            for (String producer : List.of("", "NOMKSTREAM", "IDMP limit maxlen", "IDMPAUTO minid")) {
                List<List<String>> writes = List.of(
                        words("XADD k " + shuffled(trim, references, producer) + " * maxlen 1"),
                        words("XADD k * f v"),
                        words("XTRIM k " + shuffled(trim, references)));
                assertThat(migrates(words("XACK k g 1 3 4 120"), writes)).isTrue();
            }
        }
    }

    @Test
    void a_write_that_is_rolled_back_is_not_forwarded() throws Exception {
        fill(values().filter(data -> data.name().equals("stream")).findAny().orElseThrow());
        String script = "redis.call('XADD', 'k', '*', 'f', 'v') string.rep('x', 2 ^ 30)";

        assertThat(migrates(words("XLEN k"), List.of(List.of("EVAL", script, "0"))))
                .as("followed instead of sent again")
                .isFalse();
    }

    private String shuffled(String... options) {
        List<String> all = Arrays.asList(String.join(",", options).split(",", -1));
        Collections.shuffle(all, random);
        return String.join(" ", all);
    }

    private static List<String> words(String line) {
        return List.of(line.strip().split(" +", -1));
    }

    /** Creates the key {@code original} with an encoding that migrates in pieces. Returns its number of elements. */
    private int fill(ScaledData data) {
        for (int elements = ELEMENTS_MIN; ; elements *= 2) {
            data.filling(elements, WIDTH).forEach(this::write);
            boolean isLarge = tryAdd(new LargeKeys(new ChangedKeys(SLOTS), LIMITS));
            write(words("RENAME k original"));
            if (isLarge) {
                return elements;
            }
        }
    }

    private boolean tryAdd(LargeKeys large) {
        return large.tryAdd(NAME, source.keyspace().database(0), NAME.find(source.keyspace()));
    }

    private static List<String> onTheValue(List<String> request) {
        return request.stream()
                .map(word -> word.matches("[a-z]{2,}[0-2]") ? ScaledData.KEY : word)
                .toList();
    }

    /** Migrates a copy of the original value, and compares both sides. Returns false if it would be sent again. */
    private boolean migrates(List<String> before, List<List<String>> writes) throws IOException, InterruptedException {
        write(words("COPY original k REPLACE"));
        write(before);
        ChangedKeys changed = new ChangedKeys(SLOTS);
        LargeKeys large = new LargeKeys(changed, LIMITS);
        if (!tryAdd(large)) {
            return false;
        }
        large.freeze(source.keyspace()).getFirst().send(LIMITS.pieceBytes(), this::sendBatch);
        source.listeners().add(large);
        writes.forEach(this::write);
        source.listeners().remove(large);
        sendBatch(large.last(source.keyspace()));
        assertThat(target.state().slots().has(1, 1, batches))
                .as(() -> "the target accepts " + writes + ", which yield " + contents(source))
                .isTrue();
        if (changed.all().contains(NAME)) {
            return false;
        }
        assertThat(contents(target)).as("after %s, %s", before, writes).isEqualTo(contents(source));
        return true;
    }

    private void write(List<String> request) {
        millis++;
        apply(source, Args.of(request.toArray(String[]::new)));
    }

    private void sendBatch(List<byte[]> commands) {
        send(SlotMessages.run(1, 1, ++batches, commands));
    }

    private void send(List<byte[]> message) {
        apply(target, RequestBytes.request(message));
    }

    private void apply(EntryRunner replica, Args command) {
        EntryWriter entry = new EntryWriter();
        entry.reset();
        entry.version(ClusterVersion.NEWEST);
        entry.append(command, 0);
        replica.apply(replica.appliedIndex() + 1, 1, entry.finish(millis, random.nextLong()));
    }

    /** The digest omits the groups and the producers of a stream. Its nodes may have other boundaries. */
    private static String contents(EntryRunner replica) {
        RespWriter reply = new RespWriter(1024);
        Scripting scripting = new Scripting(Commands.TABLE, new Scripting.Surroundings() {});
        for (String read : List.of("DEBUG DIGEST-VALUE k", "PEXPIRETIME k", "XINFO STREAM k FULL COUNT 20")) {
            Args args = Args.of(read.split(" ", -1));
            Objects.requireNonNull(Commands.TABLE.find(args))
                    .run(new Call(replica.state(), args, reply, scripting).next(0, 1));
        }
        return new String(reply.copy(), StandardCharsets.ISO_8859_1)
                .replace("\r\n", " ")
                .replaceAll("radix-tree-\\w+ :\\d+", "");
    }

    private EntryRunner replica() {
        return new EntryRunner(new ReplicaState(2, 1L << 30), new LongReplies(loop), (_, _, _) -> {}, () -> 0);
    }
}
