package dev.balsa.raft.jraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WakeupsTest {
    private static final int MINUTE_MILLIS = 60_000;

    private final List<String> woken = new ArrayList<>();
    private final Runnable log = wakes("log");
    private final Runnable loop = wakes("loop");

    private Runnable wakes(String name) {
        return () -> woken.add(name);
    }

    @Test
    void each_is_woken_once_at_the_end_of_a_hold_and_at_once_outside_of_it() {
        try (Wakeups _ = Wakeups.hold()) {
            List.of(log, loop, log, loop).forEach(Wakeups::wake);
            assertThat(woken).isEmpty();
        }
        assertThat(woken).containsExactly("log", "loop");
        Wakeups.wake(log);
        assertThat(woken).containsExactly("log", "loop", "log");
    }

    @Test
    void threads_are_woken_after_the_request_is_handled() throws Exception {
        try (RpcPair pair = new RpcPair(RpcPair.PATIENT)) {
            pair.on(AppendEntriesRequest.class, (context, request) -> {
                Wakeups.wake(log);
                woken.add("handled");
                context.sendResponse(RpcPair.reply(1));
            });
            pair.send(RpcPair.append(1, 0), MINUTE_MILLIS).get();
            assertThat(woken).containsExactly("handled", "log");
        }
    }

    @Test
    void a_thread_that_hangs_with_a_reply_does_not_keep_those_of_others() throws Exception {
        try (RpcPair pair = new RpcPair(RpcPair.PATIENT)) {
            BlockingQueue<RpcContext> asked = new LinkedBlockingQueue<>();
            pair.on(AppendEntriesRequest.class, (context, request) -> asked.add(context));
            CompletableFuture<Object> entries = pair.send(RpcPair.append(1, 0), MINUTE_MILLIS);
            CompletableFuture<Object> heartbeat = pair.send(RpcPair.append(2, 0), MINUTE_MILLIS);
            try (Wakeups _ = Wakeups.hold()) {
                asked.take().sendResponse(RpcPair.reply(1));
                RpcContext second = asked.take();
                Thread.ofPlatform().start(() -> second.sendResponse(RpcPair.reply(2)));
                assertThat(heartbeat.get(1, TimeUnit.MINUTES)).isEqualTo(RpcPair.reply(2));
                assertThat(entries).isCompletedWithValue(RpcPair.reply(1));
            }
        }
    }
}
