package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunRepliesTest {
    private final List<String> outcomes = new ArrayList<>();

    /** An exception that left the sink of an entry would stop the replica. */
    @Test
    void a_failed_delivery_ends_only_the_unanswered_requests_of_its_run() {
        Run run = fake(Run.class, (_, method, args) -> switch (method.getName()) {
            case "request" -> request((int) args[0]);
            case "bytes" -> new byte[0];
            default -> false;
        });
        RunReplies replies = new RunReplies((_, _, _) -> {}, new GroupTimes(), bug -> outcomes.add(bug.getMessage()));
        RespWriter bytes = new RespWriter(64);
        for (int i = 0; i < 3; i++) {
            bytes.integer(i);
            replies.add(bytes.length());
        }

        replies.send(run, bytes, 0, 0);

        assertThat(outcomes).containsExactly("reply 0", "a bug", "outcomeUnknown 1", "outcomeUnknown 2");
    }

    /** The reply to request 1 fails. */
    private Request request(int i) {
        return fake(Request.class, (_, method, _) -> {
            if (method.getName().equals("args")) {
                return new Args();
            }
            if (i == 1 && method.getName().equals("reply") || outcomes.contains("reply " + i)) {
                throw new IllegalStateException("a bug");
            }
            return outcomes.add(method.getName() + " " + i);
        });
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
