package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.testkit.RawClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The order of pipelined requests that are retried in another group. */
class RetryOrderTest {
    private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

    private record Held(Request request, Args args) {}

    @Test
    void a_write_waits_for_the_earlier_read_in_the_group_to_which_their_slot_has_migrated() throws Exception {
        List<Held> source = new CopyOnWriteArrayList<>();
        List<Held> target = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            cluster.assignAllSlots(1);
            cluster.groups.get(0).refuse = (request, args) -> source.add(new Held(request, RequestBytes.copy(args)));
            cluster.groups.get(1).refuse = (request, args) -> target.add(new Held(request, RequestBytes.copy(args)));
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
}
