package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.FakeGroup;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.testkit.RawClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of pipelined requests that are retried in another group. */
class RetryOrderTest {
    private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

    private record Held(Request request, Args args) {}

    @Test
    void the_part_of_a_split_read_is_repeated_behind_a_refused_read_of_its_group() throws Exception {
        List<Held> held = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            cluster.settings.busyWaitMillis(60_000);
            client.call("MSET a 1 b 1");
            FakeGroup ofB = cluster.groups.getFirst();
            ofB.refuse = (request, args) -> held.add(new Held(request, RequestBytes.copy(args)));
            client.send("EXISTS a b\r\nEXISTS a b b\r\n".getBytes(StandardCharsets.US_ASCII));
            await().until(() -> held.size() == 2);

            ofB.refuse = null;
            held.getFirst().request.notExecuted(new Request.Refusal.Busy("locked"), held.getFirst().args);
            held.getLast().request.reply(":0\r\n".getBytes(StandardCharsets.US_ASCII), 0, 4);

            assertThat(client.replies(2)).containsExactly(":2", ":3");
        }
    }

    @Test
    void a_read_follows_its_slot_only_after_the_earlier_read_that_is_retried_in_the_old_group() throws Exception {
        List<Held> source = new CopyOnWriteArrayList<>();
        List<Held> target = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            holdBothGroups(cluster, source, target);
            client.send("GET a\r\nSTRLEN a\r\n".getBytes(StandardCharsets.US_ASCII));
            await().until(() -> source.size() == 2);

            cluster.assignAllSlots(2);
            source.get(0).request.notExecuted(new Request.Refusal.NotLeader(""), source.get(0).args);
            source.get(1).request.notExecuted(new Request.Refusal.Migrating(0), source.get(1).args);
            await().until(() -> source.size() == 3);
            source.get(2).request.notExecuted(new Request.Refusal.Migrating(0), source.get(2).args);
            await().until(() -> !target.isEmpty());

            assertThat(target.getFirst().args.text(0)).isEqualTo("GET");
        }
    }

    @ParameterizedTest
    @CsvSource({"GET a, 2", "SET a 2, 2", "RENAME a {a}2, 2", "GET a, 65"})
    void a_request_is_retried_in_the_old_group_only_after_the_write_that_has_followed_its_slot(String later, int last)
            throws Exception {
        List<Held> source = new CopyOnWriteArrayList<>();
        List<Held> target = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(last, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            holdBothGroups(cluster, source, target);
            client.send(("SET a 1\r\n" + later + "\r\n").getBytes(StandardCharsets.US_ASCII));
            await().until(() -> source.size() == 2);

            cluster.assignAllSlots(last);
            source.get(0).request.notExecuted(new Request.Refusal.Migrating(0), source.get(0).args);
            source.get(1).request.notExecuted(new Request.Refusal.NotLeader(""), source.get(1).args);
            await().until(() -> target.size() == 1);
            target.get(0).request.notExecuted(new Request.Refusal.NotLeader(""), target.get(0).args);
            await().until(() -> target.size() == 2 || source.size() > 2);
            cluster.loops().submit(() -> {}).sync();
            assertThat(source).hasSize(2);

            target.get(1).request.reply(OK, 0, OK.length);
            await().until(() -> source.size() == 3);
        }
    }

    @ParameterizedTest(name = "the leader changes {0} lookups after the first write")
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void no_request_overtakes_a_write_that_waits_at_the_former_leader(int lookups) throws Exception {
        List<Held> held = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(1, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            cluster.settings.routeTimeoutMillis(60_000);
            FakeGroup successor = new FakeGroup(null);
            AtomicInteger left = new AtomicInteger(lookups);
            cluster.beforeLookup = () -> {
                if (!held.isEmpty() && left.getAndDecrement() == 0) {
                    cluster.onward = successor;
                }
            };
            cluster.groups.getFirst().refuse = (request, args) -> held.add(new Held(request, RequestBytes.copy(args)));
            client.send("APPEND a 1\r\nAPPEND a 23\r\nGET a\r\n".getBytes(StandardCharsets.US_ASCII));
            await().until(() -> !held.isEmpty());
            // The connection's loop has then dispatched the whole pipeline, or has made it wait.
            cluster.loops().submit(() -> {}).sync();
            cluster.onward = successor;
            held.forEach(write -> write.request.notExecuted(new Request.Refusal.NotLeader(""), write.args));

            assertThat(client.replies(3)).containsExactly(":1", ":3", "$3 123");
        }
    }

    @ParameterizedTest
    @CsvSource({"SET a 1, GET a", "SET a 1, DEL a", "GET a, SET a 1", "GET a, MGET a b"})
    void a_new_request_waits_for_one_that_is_retried_in_the_old_group(String first, String second) throws Exception {
        List<Held> source = new CopyOnWriteArrayList<>();
        List<Held> target = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN));
                RawClient other = new RawClient(cluster.listen(Mode.PLAIN))) {
            holdBothGroups(cluster, source, target);
            client.send(("SET c 1\r\n" + first + "\r\n").getBytes(StandardCharsets.US_ASCII));
            await().until(() -> source.size() == 2);
            cluster.assignAllSlots(2);
            source.forEach(held -> held.request.notExecuted(new Request.Refusal.NotLeader(""), held.args));
            await().until(() -> source.size() == 4);
            source.get(2).request.reply(OK, 0, OK.length);
            assertThat(client.reply()).isEqualTo("+OK");

            client.send((second + "\r\n").getBytes(StandardCharsets.US_ASCII));
            other.call("PING"); // The event loop has now read the second request.
            source.get(3).request.notExecuted(new Request.Refusal.Migrating(0), source.get(3).args);
            await().until(() -> !target.isEmpty());

            assertThat(first).startsWith(target.getFirst().args.text(0));
            target.getFirst().request.reply(OK, 0, OK.length);
            await().until(() -> target.size() == 2);
        }
    }

    @Test
    void a_multi_key_read_between_writes_is_retried_before_the_write_to_its_keys() throws Exception {
        List<Held> held = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            cluster.settings.routeTimeoutMillis(60_000);
            FakeGroup group = cluster.groups.getFirst();
            group.refuse = (request, args) -> held.add(new Held(request, RequestBytes.copy(args)));
            client.send("SET g 1\r\nEXISTS b c\r\nSET f 1\r\nSET c 1\r\n".getBytes(StandardCharsets.US_ASCII));
            await().until(() -> held.size() >= 3);
            cluster.loops().submit(() -> {}).sync();
            assertThat(held).map(one -> one.args.text(1)).containsExactly("g", "b", "f");

            group.refuse = null;
            held.get(0).request.reply(OK, 0, OK.length);
            held.get(1).request.notExecuted(new Request.Refusal.Migrating(0), held.get(1).args);
            held.get(2).request.reply(OK, 0, OK.length);
            assertThat(client.replies(4)).containsExactly("+OK", ":0", "+OK", "+OK");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SET b 2, true",
        "SET {b}2 2, true",
        "MSET c 2 b 2, true",
        "MSET a 2 c 2 b 2, true",
        "RENAME c b, true",
        "MULTI;SET c 2;SET b 2;EXEC, true",
        "GET b;SET c 2, true",
        "SET c 2, false",
        "MSET c 2 f 2, false",
        "MULTI;SET c 2;EXEC, false"
    })
    void a_write_is_not_retried_if_an_aborted_migration_has_let_a_later_command_use_its_slot(
            String later, boolean overtakes) throws Exception {
        List<Held> held = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            cluster.settings.routeTimeoutMillis(60_000);
            FakeGroup group = cluster.groups.getFirst();
            group.refuse = (request, args) -> held.add(new Held(request, RequestBytes.copy(args)));
            client.send(("SET b 1;" + later + ";").replace(";", "\r\n").getBytes(StandardCharsets.US_ASCII));
            await().until(() -> held.size() > 1);
            cluster.loops().submit(() -> {}).sync();

            group.refuse = null;
            held.getFirst()
                    .request
                    .notExecuted(new Request.Refusal.Migrating(Slots.slot(Args.of("b"), 0)), held.getFirst().args);
            held.stream().skip(1).forEach(one -> one.request.reply(OK, 0, OK.length));

            assertThat(client.reply()).startsWith(overtakes ? "-TRYAGAIN" : "+OK");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET b 1", "MSET a 1 b 1", "FLUSHALL"})
    void a_deposed_local_leader_may_wait_for_the_outcome_of_every_part_of_a_write(String write) throws Exception {
        List<Long> timeouts = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            cluster.settings.resumeWritesMillis(10_000);
            cluster.groups.getFirst().refuse = (request, _) -> {
                if (request.spec().isWrite()) {
                    timeouts.add(request.outcomeTimeoutMillis());
                }
                return false;
            };

            assertThat(client.call(write)).isEqualTo("+OK");
            assertThat(timeouts).containsExactly(10_000L);
        }
    }

    @Test
    void an_invalid_write_gets_its_error_if_a_migration_separates_its_keys() throws Exception {
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            var halves = cluster.slots();
            cluster.assignAllSlots(1);
            cluster.groups.getFirst().refuse = (request, args) -> {
                cluster.assignSlots(halves);
                request.notExecuted(new Request.Refusal.Migrating(0), args);
                return true;
            };

            assertThat(client.call("MSET b 1 a")).isEqualTo("-ERR wrong number of arguments for 'mset' command");
            assertThat(client.call("SET a 1")).isEqualTo("+OK");
        }
    }

    @Test
    void a_follower_that_stays_busy_redirects_a_read_to_the_leader() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1, null);
                RawClient client = new RawClient(cluster.listen(Mode.CLUSTER))) {
            cluster.settings.busyWaitMillis(0);
            cluster.groups.getFirst().refuse = (request, args) -> {
                cluster.leaders.set(0, "leader:1");
                request.notExecuted(new Request.Refusal.Busy("locked"), args);
                return true;
            };
            client.call("READONLY");

            assertThat(client.call("GET a")).isEqualTo("-MOVED 15495 leader:1");
        }
    }

    @Test
    void a_write_waits_for_the_earlier_read_in_the_group_to_which_their_slot_has_migrated() throws Exception {
        List<Held> source = new CopyOnWriteArrayList<>();
        List<Held> target = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            cluster.assignAllSlots(1);
            cluster.groups.get(0).refuse = (request, args) -> source.add(new Held(request, RequestBytes.copy(args)));
            cluster.groups.getLast().refuse = (request, args) -> target.add(new Held(request, RequestBytes.copy(args)));
            client.send("SET a 1\r\nGET b\r\nSET b 1\r\n".getBytes(StandardCharsets.US_ASCII));
            await().until(() -> source.size() == 3);

            cluster.assignAllSlots(2);
            source.getFirst().request.reply(OK, 0, OK.length);
            source.subList(1, 3).forEach(held -> held.request.notExecuted(new Request.Refusal.Migrating(0), held.args));
            await().until(() -> !target.isEmpty());
            cluster.loops().submit(() -> {}).sync();
            assertThat(target).map(held -> held.args.text(0)).containsExactly("GET");

            target.getFirst().request.reply(OK, 0, OK.length);
            await().until(() -> target.size() == 2);
        }
    }

    /** Gives all slots to the first group. It and the last one hold their requests until the test answers them. */
    private static void holdBothGroups(FakeCluster cluster, List<Held> source, List<Held> target) {
        cluster.settings.routeTimeoutMillis(60_000);
        cluster.assignAllSlots(1);
        cluster.groups.get(0).refuse = (request, args) -> source.add(new Held(request, RequestBytes.copy(args)));
        cluster.groups.getLast().refuse = (request, args) -> target.add(new Held(request, RequestBytes.copy(args)));
    }
}
