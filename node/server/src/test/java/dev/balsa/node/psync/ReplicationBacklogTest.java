package dev.balsa.node.psync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.frontend.FrontendSettings.OutputLimit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The offset of a full synchronization, and the replicas that can resume or are disconnected. */
class ReplicationBacklogTest {
    private static final int MIB = 1 << 20;

    private final ReplicationBacklog stream = new ReplicationBacklog("");
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final RedisReplicaLink follower = new RedisReplicaLink(
            channel,
            stream,
            new RedisReplicaLink.Greeting(),
            ReplicaProfile.TOOL,
            new RefusedReplicas(),
            stream::remove);

    @Test
    void writes_after_a_groups_view_follow_the_offset_of_the_copy() {
        write("a", "before;");
        stream.hold("a");
        write("a", "a behind;");
        write("b", "b before;");
        stream.hold("b");
        write("b", "b behind;");
        long place = stream.release(List.of(follower), stream.generation());
        write("a", "later;");
        assertThat(read(0, place)).isEqualTo("before;b before;");
        assertThat(read(place, stream.end())).contains("a behind;", "b behind;").endsWith("later;");
        assertThat(follower.position()).isEqualTo(place);
    }

    @Test
    void the_stream_restarts_if_one_entry_waits_too_long_for_its_fence() {
        for (long attempt = 1; attempt <= 2; attempt++) {
            stream.append("source", new RespWriter(16), 0, new OwnershipTransfer(1, attempt - 1, Map.of()));
            stream.append("target", new RespWriter(16), 0, new OwnershipTransfer(0, 0, Map.of(1, attempt)));
            for (int second = 0; second < ReplicationBacklog.FENCE_TIMEOUT_SECONDS; second++) {
                stream.tick();
            }
        }
        assertThat(stream.release(List.of(follower), stream.generation())).isNegative();

        stream.tick();

        assertThat(stream.release(List.of(follower), stream.generation())).isNotNegative();
    }

    @Test
    void a_copy_does_not_count_if_the_stream_began_anew_meanwhile() {
        int generation = stream.generation();
        stream.hold("a");
        stream.restart("test");
        assertThat(stream.release(List.of(follower), generation)).isNegative();
        assertThat(stream.followers()).isEmpty();
    }

    @Test
    void a_copy_is_retried_if_a_marker_that_redis_ignores_follows_it() {
        stream.keep(MIB);
        stream.hold("a");
        write("a", "flush marker;");
        stream.cutRedisFollowers("test");
        write("b", "b before;");
        stream.hold("b");
        long beforeMarker = stream.end();

        assertThat(stream.release(List.of(follower), stream.generation())).isNegative();
        assertThat(stream.followers()).isEmpty();
        assertThat(stream.tryResume(follower, stream.id(), beforeMarker)).isFalse();

        stream.hold("a");
        assertThat(stream.release(List.of(follower), stream.generation())).isEqualTo(stream.end());
    }

    @Test
    void a_replica_that_has_already_received_a_marker_that_it_ignores_cannot_resume() {
        stream.keep(MIB);
        write("a", "flush marker;");
        long received = stream.end();
        stream.cutRedisFollowers("test");

        assertThat(stream.tryResume(follower, stream.id(), received)).isFalse();
        assertThat(stream.release(List.of(follower), stream.generation())).isEqualTo(stream.end());
    }

    @Test
    void a_returning_replica_resumes_while_the_backlog_covers_its_offset() {
        stream.keep(MIB);
        write("a", "x".repeat(MIB / 2));
        long place = stream.end();
        String id = stream.id();
        write("a", "y".repeat(MIB / 2));
        assertThat(stream.has(place)).isTrue();
        assertThat(stream.tryResume(follower, id, place)).isTrue();
        stream.remove(follower);
        assertThat(stream.tryResume(follower, "another", place)).isFalse();
        write("a", "z".repeat(MIB));
        assertThat(stream.has(place)).isFalse();
        assertThat(stream.tryResume(follower, id, place)).isFalse();
        assertThat(stream.tryResume(follower, id, stream.end() + 1)).isFalse();
    }

    @Test
    void a_client_over_its_output_limit_is_disconnected_and_its_changes_are_discarded() {
        stream.keep(1);
        follower.limit(new OutputLimit(MIB, 0, 0));
        stream.release(List.of(follower), stream.generation());
        write("a", "x".repeat(MIB / 2));
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isTrue();
        assertThat(stream.has(0)).isFalse();
        assertThat(read(0, 4)).isEqualTo("xxxx");
        write("a", "y".repeat(MIB));
        write("a", "z".repeat(MIB));
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        assertThat(stream.followers()).isEmpty();
        assertThat(stream.read(0, Unpooled.buffer(), 4)).isZero();
    }

    @Test
    void writes_to_migrated_slots_follow_the_last_write_of_their_source() {
        stream.keep(MIB);
        // The slots go from group 0 to group 1 and on to group 2; this node applies the logs in the opposite order.
        handOver("c", "c takes;", new OwnershipTransfer(2, 0, Map.of(1, 5L)));
        write("c", "c writes;");
        handOver("b", "b takes;", new OwnershipTransfer(1, 0, Map.of(0, 7L)));
        handOver("b", "b fences;", new OwnershipTransfer(1, 5, Map.of()));
        write("a", "a writes;");
        assertThat(stream.mark(Map.of(), "1")).isNegative();
        assertThat(stream.release(List.of(follower), stream.generation())).isNegative();
        handOver("a", "a fences;", new OwnershipTransfer(0, 7, Map.of()));
        assertThat(read(0, stream.end())).isEqualTo("a writes;a fences;b takes;b fences;c takes;c writes;");
        assertThat(stream.mark(Map.of(), "1")).isPositive();
    }

    private void handOver(String writer, String text, OwnershipTransfer ownershipTransfer) {
        RespWriter effects = new RespWriter(64);
        effects.raw(text.getBytes(StandardCharsets.US_ASCII), 0, text.length());
        stream.append(writer, effects, 0, ownershipTransfer);
    }

    private void write(String group, String text) {

        RespWriter effects = new RespWriter(64);
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        effects.raw(bytes, 0, bytes.length);
        stream.append(group, effects, 0);
    }

    private String read(long from, long to) {
        ByteBuf into = Unpooled.buffer();
        assertThat(stream.read(from, into, (int) (to - from))).isEqualTo((int) (to - from));
        return into.toString(StandardCharsets.US_ASCII);
    }
}
