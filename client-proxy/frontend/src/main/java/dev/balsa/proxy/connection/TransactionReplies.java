package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReplyDecoder;
import dev.balsa.proxy.frontend.LoopStats;
import dev.balsa.proxy.route.ForwardingReplySink;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;

/**
 * Records per-command statistics for a transaction that a group executed. Only the total time is known, so it is
 * divided evenly among the commands. Single use.
 */
final class TransactionReplies extends ForwardingReplySink {
    private final Connection client;
    private final int[] commands;

    /** @param commands their command table indexes, in order */
    TransactionReplies(ReplySink to, Connection client, int[] commands) {
        super(to);
        this.client = client;
        this.commands = commands;
    }

    /** Returns whether the request is a transaction in the internal form that a group receives. */
    static boolean areOf(CommandEntry entry) {
        return InternalCommand.isExec(entry.name());
    }

    @Override
    public void replied(Pending pending, byte[] bytes, int offset, int length) {
        if (commands.length > 0 && bytes[offset] == '*' && bytes[offset + 1] != '-') {
            count(
                    bytes,
                    offset,
                    offset + length,
                    (client.loop().turnNanos() - pending.startedNanos()) / commands.length);
        }
        super.replied(pending, bytes, offset, length);
    }

    private void count(byte[] bytes, int from, int end, long nanos) {
        int at = from + 1;
        int replies = 0;
        for (; bytes[at] != '\r'; at++) {
            replies = replies * 10 + bytes[at] - '0';
        }
        at += 2;
        if (replies != commands.length) {
            // A command was denied at EXEC time, and only the queue knows which.
            return;
        }
        RespReplyDecoder decoder = new RespReplyDecoder();
        LoopStats stats = client.loop().stats(client.session());
        for (int command : commands) {
            int length = decoder.decode(bytes, at, end);
            stats.called(command, Math.max(0, nanos), bytes[at] == '-');
            if (bytes[at] == '-') {
                client.frontend()
                        .stats()
                        .error(bytes, at, length, client.session().isFrontend());
            }
            at += length;
        }
    }
}
