package dev.balsa.chaos.bug;

import dev.balsa.proxy.backend.Request;
import dev.balsa.raft.RaftGroup;
import java.nio.charset.StandardCharsets;

/** The faulty code that planted bugs call. Stateless. */
public final class WrongTurns {
    private WrongTurns() {}

    /** Allows a read without confirming leadership. */
    public static void readAtOnce(RaftGroup group, RaftGroup.ReadDone done) {
        if (group.leadership().term() >= 0) {
            done.ready(0);
        }
    }

    /** Acknowledges a write whose outcome is unknown. */
    public static void acknowledge(Request request) {
        boolean status = request.spec().name().equalsIgnoreCase("SET");
        byte[] reply = (status ? "+OK\r\n" : ":1\r\n").getBytes(StandardCharsets.ISO_8859_1);
        request.reply(reply, 0, reply.length);
    }

    /** Replaces a task that has run too early. */
    public static Runnable nothing() {
        return () -> {};
    }
}
