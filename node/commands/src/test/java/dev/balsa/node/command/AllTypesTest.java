package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.RdbReader;
import dev.balsa.node.engine.rdb.RdbSaveOptions;
import dev.balsa.node.engine.rdb.RdbWriter;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests all types together. A keyspace is saved while it keeps changing, the file is loaded into a second one, and both
 * continue with the same requests, times and seeds. Freed memory is overwritten immediately (checked keyspace). The
 * seed is printed; -Dbalsa.seed=... replays it.
 *
 * <p>The replies of the two may differ for these commands:
 * <ul>
 *   <li>MEMORY USAGE: a loaded value has no spare capacity from when it was larger.
 *   <li>OBJECT IDLETIME and FREQ: each replica counts the accesses that it sees.
 *   <li>DBSIZE: counts expired keys until they are removed, which each replica does in its own time.
 * </ul>
 */
@Integration
class AllTypesTest {
    private static final int ROUNDS = Integer.getInteger("balsa.rounds", 6);
    private static final int REQUESTS = 1_500;
    private static final Set<String> OWN_REPLIES = Set.of("memory", "dbsize");
    private static final EncodingLimits SMALL = new EncodingLimits(6, 20, 8, 6, 20, 6, 20, 4, 300, 5, 60);

    private final ExecutorService saver = Executors.newSingleThreadExecutor();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        saver.shutdownNow();
    }

    @Test
    void a_restored_keyspace_goes_on_like_the_one_that_was_saved() throws Exception {
        long seed = Seed.of(AllTypesTest.class);
        for (EncodingLimits limits : List.of(EncodingLimits.DEFAULT, SMALL)) {
            Requests requests = new Requests(seed);
            Random random = new Random(seed);
            Replica replica = new Replica(limits);
            try {
                for (int round = 0; round < ROUNDS; round++) {
                    replica = saveAndGoOn(replica, requests, random, limits, "seed " + seed + ", round " + round);
                }
                replica.emptyItself();
                assertThat(replica.state.keyspace().usedBytes())
                        .as("used bytes, seed " + seed)
                        .isZero();
                assertThat(replica.state.keyspace().heldBytes())
                        .as("held bytes, seed " + seed)
                        .isZero();
            } finally {
                replica.state.close();
            }
        }
    }

    private Replica saveAndGoOn(Replica original, Requests requests, Random random, EncodingLimits limits, String at)
            throws Exception {
        DataDigest before = original.digest();
        Path file = directory.resolve("dump.rdb");
        StateSnapshot snapshot = original.state.snapshot();
        boolean compressed = random.nextBoolean();
        CompletableFuture<Void> saved =
                CompletableFuture.runAsync(() -> save(snapshot, file, compressed, before, at), saver);
        long time = original.nowMillis;
        int database = original.database;
        List<List<String>> done = new ArrayList<>();
        List<String> replies = new ArrayList<>();
        // Bounded, because a stalled disk would otherwise let the recorded requests exhaust the heap.
        while (done.size() < REQUESTS || !saved.isDone() && done.size() < 10 * REQUESTS) {
            List<String> request = requests.next();
            done.add(request);
            replies.add(original.run(request));
            if (random.nextInt(20) == 0) {
                original.state.keyspace().reclaim(random.nextInt(30));
                original.state.keyspace().removeDue(random.nextInt(5));
            }
        }
        saved.get();

        Replica restored = new Replica(limits);
        restored.nowMillis = time;
        restored.database = database;
        restored.seed = original.seed - done.size();
        restored.state.keyspace().time(time, time);
        RdbReader.load(file, restored.state.keyspace(), new IgnoringListener());
        assertThat(restored.digest()).as(at + ", loaded").isEqualTo(before);
        for (int i = 0; i < done.size(); i++) {
            String reply = restored.run(done.get(i));
            String word = done.get(i).getFirst().toLowerCase(Locale.ROOT);
            if (!OWN_REPLIES.contains(word) && !word.equals("object")) {
                assertThat(reply).as("%s, request %d: %s", at, i, done.get(i)).isEqualTo(replies.get(i));
            }
        }
        assertThat(restored.digest()).as(at + ", gone on").isEqualTo(original.digest());
        assertCounted(original.state.keyspace(), at);
        assertCounted(restored.state.keyspace(), at + ", restored");
        boolean goesOn = random.nextBoolean();
        (goesOn ? original : restored).state.close();
        return goesOn ? restored : original;
    }

    /** Compares the running count of each database with a recount. */
    private static void assertCounted(Keyspace keyspace, String at) {
        keyspace.compaction().start();
        while (keyspace.compaction().hasWork()) {
            keyspace.compaction().step(100);
        }
        for (int i = 0; i < keyspace.databases(); i++) {
            Database database = keyspace.database(i);
            database.purgeExpired();
            long[] bytes = {0};
            long _ = database.scan(0, Integer.MAX_VALUE, ref -> bytes[0] += database.memoryBytes(ref));
            assertThat(database.usedBytes()).as("%s, database %d", at, i).isEqualTo(bytes[0]);
        }
    }

    private static void save(StateSnapshot snapshot, Path file, boolean compressed, DataDigest before, String at) {
        RdbSaveOptions options = RdbSaveOptions.plain(1, 1);
        try (snapshot) {
            RdbWriter.save(snapshot.data(), file, compressed ? options.withCompression() : options);
        } catch (IOException e) {
            throw new IllegalStateException(at + ", saving " + before, e);
        }
    }

    @Test
    void a_view_keeps_its_digest_whatever_is_written_meanwhile() {
        long seed = Seed.of(AllTypesTest.class);
        for (EncodingLimits limits : List.of(EncodingLimits.DEFAULT, SMALL)) {
            Requests requests = new Requests(seed);
            Random random = new Random(seed);
            Replica replica = new Replica(limits);
            try {
                for (int round = 0; round < 4 * ROUNDS; round++) {
                    DataDigest before = replica.digest();
                    StateSnapshot snapshot = replica.state.snapshot();
                    int count = random.nextInt(round % 4 == 0 ? 2_000 : 100);
                    for (int i = 0; i < count; i++) {
                        replica.run(requests.next());
                        replica.state.keyspace().reclaim(random.nextInt(10));
                    }
                    assertThat(snapshot.digest())
                            .as("seed %d, round %d", seed, round)
                            .isEqualTo(before);
                    snapshot.close();
                    for (int i = random.nextInt(200); i > 0; i--) {
                        replica.run(requests.next());
                    }
                }
                replica.emptyItself();
                assertThat(replica.state.keyspace().usedBytes())
                        .as("used bytes, seed " + seed)
                        .isZero();
            } finally {
                replica.state.close();
            }
        }
    }

    /** Requests of every kind, mixed. */
    private static final class Requests {
        private final Random random;
        private final RandomCommands any;
        private final RandomGrowth growth;
        private final RandomRequests ofModules;

        Requests(long seed) {
            random = new Random(seed);
            any = new RandomCommands(seed, payloads());
            growth = new RandomGrowth(seed);
            ofModules = RandomRequests.ofModules(seed);
        }

        List<String> next() {
            return random.nextInt(4) == 0 ? ofModules.next() : random.nextInt(100) < 40 ? growth.next() : any.next();
        }

        private static List<String> payloads() {
            Replica replica = new Replica(EncodingLimits.DEFAULT);
            RandomGrowth some = new RandomGrowth(7);
            for (int i = 0; i < 2_000; i++) {
                replica.run(some.next());
            }
            List<String> payloads = new ArrayList<>();
            for (String type : RandomGrowth.TYPES) {
                for (int i = 0; i < 3; i++) {
                    String dump = replica.run(List.of("DUMP", type + ":" + i));
                    if (!dump.startsWith("$-1")) {
                        payloads.add(dump.substring(dump.indexOf('\n') + 1, dump.length() - 2));
                    }
                }
            }
            replica.state.close();
            return payloads;
        }
    }

    /** A keyspace with the clock and the seed of its log. */
    private static final class Replica {
        private final ReplicaState state = new ReplicaState(new Keyspace(16, 1L << 30, true));
        private final RespWriter reply = new RespWriter(1024);
        private long nowMillis = 1_700_000_000_000L;
        private long seed = 1;
        private int database;

        Replica(EncodingLimits limits) {
            state.keyspace().limits(limits);
        }

        /** Runs one request and returns its reply, one char per byte. */
        String run(List<String> request) {
            nowMillis += 1 + seed % 3;
            long its = seed++ * 0x9E3779B97F4A7C15L;
            Args args = Args.of(request.toArray(new String[0]));
            Command command = Commands.TABLE.find(args);
            if (command == null || !command.spec().accepts(args.count())) {
                return "";
            }
            if (command.word().equals("SELECT")) {
                database = Math.floorMod(args.text(1).hashCode(), 3);
                return "";
            }
            reply.reset();
            state.keyspace().time(nowMillis, nowMillis);
            command.body().run(Commands.call(state, args, reply).next(database, its));
            return new String(reply.copy(), StandardCharsets.ISO_8859_1);
        }

        DataDigest digest() {
            state.keyspace().time(nowMillis, nowMillis);
            try (StateSnapshot snapshot = state.snapshot()) {
                return snapshot.digest();
            }
        }

        void emptyItself() {
            run(List.of("FLUSHALL"));
            while (state.keyspace().reclaim(100)) {}
        }
    }
}
