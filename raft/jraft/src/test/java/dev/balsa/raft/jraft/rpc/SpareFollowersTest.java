package dev.balsa.raft.jraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.error.RemotingException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SpareFollowersTest {
    private static final long TRIP = 400_000;
    private static final long NEVER = TimeUnit.HOURS.toNanos(1);
    private static final String NEAR = "near";
    private static final String FAR = "far";

    private final SpareFollowers spares = new SpareFollowers();
    private long now = NEVER;

    /**
     * Simulates an entry that the first follower commits and the second acknowledges later. Returns how long the entry
     * may be delayed for the second.
     */
    private long entry(String first, String second) {
        now += TRIP;
        assertThat(spares.gatherNanos(first, now)).isZero();
        long gather = spares.gatherNanos(second, now);
        spares.answered(first, TRIP, false, true);
        spares.answered(second, gather + 2 * TRIP, gather > 0, false);
        return gather;
    }

    private void commit() {
        for (int i = 0; i < 200; i++) {
            entry(NEAR, FAR);
        }
    }

    @Test
    void entries_for_a_follower_behind_the_commit_wait_some_round_trips() {
        commit();
        assertThat(entry(NEAR, FAR)).isBetween(3 * TRIP, SpareFollowers.ROUND_TRIPS * TRIP);
    }

    @Test
    void no_follower_is_spare_while_both_are_sometimes_needed() {
        for (int i = 0; i < 200; i++) {
            assertThat(i % SpareFollowers.LATE_ANSWERS == 0 ? entry(FAR, NEAR) : entry(NEAR, FAR))
                    .isZero();
        }
    }

    @Test
    void an_entry_after_a_pause_leaves_at_once() {
        commit();
        now += SpareFollowers.GATHER_NANOS_MAX;
        assertThat(entry(NEAR, FAR)).isZero();
        assertThat(entry(NEAR, FAR)).isPositive();
    }

    @Test
    void one_commit_that_had_to_wait_ends_it_but_not_one_that_was_won_by_luck() {
        commit();
        spares.answered(FAR, TRIP, true, true);
        long gather = entry(NEAR, FAR);
        assertThat(gather).isPositive();
        spares.answered(FAR, gather + TRIP, true, true);
        assertThat(spares.gatherNanos(FAR, now)).isZero();
    }

    @Test
    void a_spare_follower_gets_another_attempt() {
        commit();
        int atOnce = 0;
        for (int i = 0; i < SpareFollowers.SPARE_ANSWERS; i++) {
            atOnce += entry(NEAR, FAR) == 0 ? 1 : 0;
        }
        assertThat(atOnce).isEqualTo(SpareFollowers.LATE_ANSWERS);
    }

    @Test
    void a_batch_is_sent_after_its_delay_or_with_an_urgent_request() throws Exception {
        try (RpcPair pair = new RpcPair(RpcPair.PATIENT)) {
            assertThat(send(pair, 1, 0, SpareFollowers.GATHER_NANOS_MAX).get(1, TimeUnit.MINUTES))
                    .isEqualTo(RpcPair.reply(1));
            CompletableFuture<Object> waiting = send(pair, 2, 0, NEVER);
            RpcPeer peer = pair.clientRpc.peer(pair.endpoint);
            peer.loop().submit(() -> {}).get();
            assertThat(pair.clientRpc.stats().requests.sum()).isEqualTo(1);
            assertThat(send(pair, 3, 0, 0).get(1, TimeUnit.MINUTES)).isEqualTo(RpcPair.reply(3));
            assertThat(waiting).isCompletedWithValue(RpcPair.reply(2));
            assertThat(send(pair, 4, 1 << 20, NEVER).get(1, TimeUnit.MINUTES)).isEqualTo(RpcPair.reply(4));
        }
    }

    private static CompletableFuture<Object> send(RpcPair pair, long number, int bytes, long gatherNanos)
            throws RemotingException {
        var reply = new NettyRpcClient.Waiting(new CompletableFuture<>());
        RpcPeer peer = pair.clientRpc.peer(pair.endpoint);
        RpcCall call = new RpcCall(peer, "entries", true, reply, System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
        call.carry(Frames.REQUEST, MessageType.APPEND_ENTRIES, RpcPair.append(number, bytes));
        peer.send(call, gatherNanos);
        return reply.result();
    }
}
