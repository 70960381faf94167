package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * An internal command to one group on behalf of a client's request, retried while it is refused. An error becomes the
 * reply to that request. Owned by an event loop.
 */
public final class GroupCall extends GroupRequests {
    private static final byte[] NO_ELEMENTS = "*0\r\n".getBytes(StandardCharsets.US_ASCII);

    private final Consumer<byte[]> replied;

    private GroupCall(Router router, Pending whole, Consumer<byte[]> replied) {
        super(router, whole);
        this.replied = replied;
    }

    /**
     * Sends the command. {@code replied} receives any reply but an error, or an empty array if the keys have migrated.
     */
    public static void send(
            Router router, Pending whole, int group, CommandEntry entry, Args args, Consumer<byte[]> replied) {
        new GroupCall(router, whole, replied).submit(entry, new int[] {group}, args);
    }

    @Override
    public void refused(Pending part, Request.Refusal refusal, Args args) {
        if (refusal instanceof Request.Refusal.Migrating) {
            part.reply(NO_ELEMENTS, 0, NO_ELEMENTS.length);
        } else {
            super.refused(part, refusal, args);
        }
    }

    @Override
    protected void complete(byte[][] replies) {
        replied.accept(replies[0]);
    }
}
