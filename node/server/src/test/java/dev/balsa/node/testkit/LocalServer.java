package dev.balsa.node.testkit;

import dev.balsa.node.client.RespClient;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.time.Duration;
import org.awaitility.Awaitility;

/** Static helpers that talk to a local Balsa or redis-server. */
public final class LocalServer {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int TIMEOUT_MILLIS = 20_000;

    private LocalServer() {}

    /** Connects as soon as the server responds and has a leader. */
    public static RespClient connect(int port) {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> {
                            RespClient client = new RespClient("127.0.0.1", port, TIMEOUT_MILLIS);
                            // Not PING, which a node answers without a leader; its writes would then wait and finally
                            // be rejected.
                            client.ask("DBSIZE");
                            return client;
                        },
                        client -> true);
    }

    /** The reply as text; an error begins with a minus sign. */
    public static String ask(RespClient client, String... words) throws IOException {
        try {
            return client.ask(words).toString();
        } catch (UserError refused) {
            return "-" + refused.getMessage();
        }
    }
}
