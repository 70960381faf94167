package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.SlicedReply;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.TierSweep.Placement;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.testkit.Seed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A long reply reflects the state at the time of its read, regardless of writes between its slices. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class SlicedReplyTest {
    private static final long SEED = Seed.of(SlicedReplyTest.class);
    private static final int ELEMENTS = 5_000;
    private static final String[] READS = {
        "SMEMBERS set",
        "HGETALL hash",
        "HKEYS hash",
        "HVALS hash",
        "LRANGE list 0 -1",
        "LRANGE list 100 -200",
        "ZRANGE zset 0 -1",
        "ZRANGE zset 0 -1 WITHSCORES",
        "ZREVRANGE zset 10 4000",
        "ZRANGEBYSCORE zset 10 300"
    };

    private final Random random = new Random(SEED);
    private final ReplicaState state = new ReplicaState(new Keyspace(1, 256 << 20, true));
    private final @Nullable MemoryTier tier;
    private @Nullable StateSnapshot view;

    /** @param tiered whether values and their parts move to the disk tier between the slices */
    SlicedReplyTest(boolean tiered) {
        tier = tiered ? new MemoryTier(state.keyspace(), Placement.RANDOM) : null;
    }

    @AfterEach
    void close() {
        state.close();
    }

    /** A reply in progress, and its expected content. */
    private record Reading(String whole, StringBuilder got, SlicedReply rest) {
        boolean advance() {
            RespWriter slice = new RespWriter(1024);
            boolean more = rest.next(slice);
            got.append(text(slice));
            if (!more) {
                rest.close();
                assertThat(got.toString()).isEqualTo(whole);
            }
            return more;
        }
    }

    @Test
    void a_reply_in_slices_is_that_of_its_instant() {
        List<Reading> readings = new ArrayList<>();
        for (int round = 0; round < 20_000; round++) {
            if (round % 2_000 == 0) {
                fill();
            }
            change();
            if (readings.size() < 6 && random.nextInt(20) == 0) {
                begin(READS[random.nextInt(READS.length)], readings);
            }
            if (!readings.isEmpty() && random.nextInt(10) == 0) {
                Reading one = readings.get(random.nextInt(readings.size()));
                if (!one.advance()) {
                    readings.remove(one);
                }
            }
            toggleView();
        }
        for (Reading left : readings) {
            while (left.advance()) {
                // Read to the end.
            }
        }
        if (view != null) {
            view.close();
        }
        run("DEL set hash list zset");
        state.keyspace().tier().settle(0);
        while (state.keyspace().reclaim(1_000)) {
            // Reclaim until everything is freed.
        }
        assertThat(state.keyspace().space().deferredBytes()).isZero();
        assertThat(state.keyspace().space().heapBytes()).isZero();
        state.keyspace().clear();
        while (state.keyspace().reclaim(1_000)) {
            // Reclaim the tables.
        }
        state.keyspace().tier().settle(0);
        assertThat(state.keyspace().usedBytes()).isZero();
    }

    @Test
    void a_range_of_a_stream_in_slices_is_that_of_its_instant() throws IOException {
        List<Reading> readings = new ArrayList<>();
        int paused = 0;
        run("XGROUP CREATE s g 0 MKSTREAM");
        for (int id = 1; id < 8_000; id++) {
            run("XADD s MAXLEN 3000 " + id + " field " + "v".repeat(random.nextInt(200)) + id);
            run(id % 3 == 0 ? "XDEL s " + random.nextInt(id) : "XREADGROUP GROUP g c COUNT 1 STREAMS s >");
            if (readings.size() < 4 && random.nextInt(30) == 0) {
                int low = random.nextInt(id);
                int high = low + random.nextInt(id);
                String read = (id % 2 == 0 ? "XRANGE s " + low + " " + high : "XREVRANGE s " + high + " " + low)
                        + (random.nextBoolean() ? "" : " COUNT " + random.nextInt(1, 2_000));
                ByteArrayInputStream whole = new ByteArrayInputStream(run(read).getBytes(StandardCharsets.US_ASCII));
                Reply.read(whole);
                assertThat(whole.available())
                        .as("bytes beyond the announced entries")
                        .isZero();
                paused -= readings.size();
                begin(read, readings);
                paused += readings.size();
            }
            readings.removeIf(reading -> random.nextInt(10) == 0 && !reading.advance());
            toggleView();
        }
        run("DEL s");
        finish(readings);
        assertThat(paused).isGreaterThan(20);
    }

    @Test
    void an_exact_vector_search_in_slices_is_that_of_its_instant() {
        List<Reading> readings = new ArrayList<>();
        int paused = 0;
        for (int round = 0; round < 6_000; round++) {
            String element = "e" + random.nextInt(round < 2_000 ? 10_000 : 3_000);
            String vector = " VALUES 2 " + random.nextInt(1, 999) + " " + random.nextInt(1, 999) + " ";
            run(
                    switch (round < 2_000 ? 0 : random.nextInt(4)) {
                        case 1 -> "VREM vectors " + element;
                        case 2 -> "VSETATTR vectors " + element + " {\"n\":" + round + "}";
                        default -> "VADD vectors" + vector + element + " NOQUANT M 4 EF 4";
                    });
            if (round > 2_500 && readings.size() < 3 && random.nextInt(40) == 0) {
                int before = readings.size();
                begin("VSIM vectors" + vector + "TRUTH COUNT 2000 WITHSCORES WITHATTRIBS", readings);
                paused += readings.size() - before;
            }
            readings.removeIf(reading -> random.nextInt(50) == 0 && !reading.advance());
            toggleView();
        }
        run("DEL vectors");
        finish(readings);
        assertThat(paused).isGreaterThan(20);
    }

    /** Completes the replies about a deleted value, whose memory must then be freed. */
    private void finish(List<Reading> readings) {
        while (!readings.isEmpty()) {
            boolean _ = state.keyspace().reclaim(100_000);
            readings.removeIf(reading -> !reading.advance());
        }
        if (view != null) {
            view.close();
        }
        while (state.keyspace().reclaim(1_000)) {
            // Reclaim until everything is freed.
        }
        assertThat(state.keyspace().space().deferredBytes()).isZero();
        assertThat(state.keyspace().space().heapBytes()).isZero();
    }

    @Test
    void a_value_without_readers_is_changed_in_place_again() {
        fill();
        List<Reading> readings = new ArrayList<>();
        begin("LRANGE list 0 -1", readings);
        while (readings.getFirst().advance()) {
            run("LPUSH list more");
        }
        while (state.keyspace().reclaim(1_000)) {
            // Reclaim the deferred memory.
        }
        long before = state.keyspace().usedBytes();
        for (int i = 0; i < 1_000; i++) {
            run("LSET list 2000 " + (100_000 + i));
        }
        assertThat(state.keyspace().usedBytes() - before).isBetween(-20_000L, 20_000L);
    }

    private void toggleView() {
        if (view == null && random.nextInt(500) == 0) {
            view = state.snapshot();
        } else if (view != null && random.nextInt(500) == 0) {
            view.close();
            view = null;
        }
        if (tier != null && random.nextInt(20) == 0) {
            tier.afterCommand();
        }
        state.keyspace().reclaim(20);
        if (random.nextInt(20) == 0) {
            state.keyspace().compaction().start();
            state.keyspace().compaction().step(500);
        }
    }

    private void begin(String read, List<Reading> into) {
        String whole = run(read);
        RespWriter reply = new RespWriter(1024);
        Call call = Commands.call(state, args(read), reply);
        body(call).run(call.next(0, 1).sliced(true));
        SlicedReply rest = call.takeRest();
        if (rest != null) {
            into.add(new Reading(whole, new StringBuilder(text(reply)), rest));
        } else {
            assertThat(text(reply)).isEqualTo(whole);
        }
    }

    private void fill() {
        for (int i = 0; i < ELEMENTS; i++) {
            run("SADD set member" + i);
            run("HSET hash field" + i + " value" + i);
            run("RPUSH list element" + i);
            run("ZADD zset " + i % 400 + " member" + i);
        }
    }

    private void change() {
        int i = random.nextInt(2 * ELEMENTS);
        switch (random.nextInt(14)) {
            case 0 -> run("SADD set member" + i);
            case 1 -> run("SREM set member" + i);
            case 2 -> run("HSET hash field" + i + " value" + random.nextInt(99_999));
            case 3 -> run("HDEL hash field" + i);
            case 4 -> run("LPUSH list element" + i);
            case 5 -> run("LSET list " + random.nextInt(100) + " changed" + i);
            case 6 -> run("LPOP list " + random.nextInt(3));
            case 7 -> run("LREM list 1 element" + i);
            case 8 -> run("ZADD zset " + random.nextInt(400) + " member" + i);
            case 9 -> run("ZREM zset member" + i);
            case 10 -> run("LTRIM list 1 -2");
            case 11 -> run("HINCRBY hash number 1");
            case 12 -> run(random.nextInt(300) == 0 ? "DEL set hash" : "SPOP set");
            default -> run(random.nextInt(300) == 0 ? "RENAME list zset" : "ZPOPMIN zset");
        }
    }

    private String run(String line) {
        RespWriter reply = new RespWriter(1024);
        Call call = Commands.call(state, args(line), reply);
        body(call).run(call.next(0, random.nextLong()));
        assertThat(call.takeRest()).isNull();
        return text(reply);
    }

    private static Command.Body body(Call call) {
        Command command = Commands.TABLE.find(call.args());
        if (command == null) {
            throw new AssertionError("no such command: " + call.args().text(0));
        }
        return command.body();
    }

    private static Args args(String line) {
        String[] words = line.split(" ", -1);
        byte[] bytes = line.getBytes(StandardCharsets.US_ASCII);
        Args args = new Args();
        args.reset(bytes);
        int at = 0;
        for (String word : words) {
            args.add(at, word.length());
            at += word.length() + 1;
        }
        args.span(0, bytes.length);
        return args;
    }

    private static String text(RespWriter reply) {
        return new String(reply.array(), 0, reply.length(), StandardCharsets.US_ASCII);
    }
}
