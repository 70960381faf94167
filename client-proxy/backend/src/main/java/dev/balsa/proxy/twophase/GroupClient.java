package dev.balsa.proxy.twophase;

import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.backend.RouteLimits;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.task.LoopClock;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Sends the messages of one client's transaction to group leaders. All callbacks run on the client's thread. */
public interface GroupClient {
    /** The error for a failure that the client may retry. */
    String UNREACHABLE = "TRYAGAIN a group that owns some of the keys is not responding";

    SlotMap slots();

    /** Returns all groups of the cluster, also those without slots. */
    IntStream groups();

    RouteLimits limits();

    LoopClock clock();

    /** Returns the RESP version of the replies. */
    int protocol();

    /** Returns the same client in another database. */
    GroupClient in(int database);

    /** Sends a command, and retries it while the group is busy or has no leader. */
    void send(int group, List<byte[]> words, Consumer<Response> then);

    /** Sends an idempotent command. Every failure becomes an error reply. */
    default void ask(int group, List<byte[]> words, Consumer<byte[]> then) {
        send(
                group,
                words,
                response -> then.accept(
                        switch (response) {
                            case Response.Reply(byte[] reply) -> reply;
                            case Response.Refused(Request.Refusal why, var _)
                            when !(why instanceof Request.Refusal.Migrating) -> error(why.errorLine());
                            default -> error(UNREACHABLE);
                        }));
    }

    private static byte[] error(String line) {
        return ("-" + line + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
    }
}
