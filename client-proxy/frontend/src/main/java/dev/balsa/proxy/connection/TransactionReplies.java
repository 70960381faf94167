package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReplyDecoder;
import dev.balsa.proxy.frontend.LoopState;
import dev.balsa.proxy.route.ForwardingReplySink;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;

/**
 * Counts the commands that a group has carried out as one transaction, each by its own name. Their time is known only
 * as a whole: each has the same part of it. Used once.
 */
final class TransactionReplies extends ForwardingReplySink {
    private final LoopState loop;
    private final int[] commands;

    /** @param commands their indexes, in their order */
    TransactionReplies(ReplySink to, LoopState loop, int[] commands) {
        super(to);
        this.loop = loop;
        this.commands = commands;
    }

    /** Whether the request is a transaction as a group gets it. */
    static boolean areOf(CommandEntry entry) {
        return InternalCommand.isExec(entry.name());
    }

    @Override
    public void replied(Pending pending, byte[] bytes, int offset, int length) {
        if (commands.length > 0 && bytes[offset] == '*' && bytes[offset + 1] != '-') {
            count(bytes, offset, offset + length, (loop.turnNanos() - pending.startedNanos()) / commands.length);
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
            // One was denied when EXEC came: which, only the queue knows.
            return;
        }
        RespReplyDecoder decoder = new RespReplyDecoder();
        for (int command : commands) {
            loop.stats().called(command, Math.max(0, nanos), bytes[at] == '-');
            at += decoder.decode(bytes, at, end);
        }
    }
}
