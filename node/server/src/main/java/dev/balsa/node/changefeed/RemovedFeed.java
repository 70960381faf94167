package dev.balsa.node.changefeed;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import io.netty.channel.EventLoop;

/**
 * The feed of a replica that this node has closed, kept for the consumers that have not finished it. Thread-safe.
 *
 * @param loop owns the log
 */
record RemovedFeed(EventLoop loop, FeedLog log, FeedStatus status, long sinceNanos) {
    /** Returns the error for a read of a removed group whose remaining changes this node does not have. */
    static String gone(int group) {
        return "GONE group " + group + " was removed, and this node does not have the rest of its feed: try another"
                + " node, or copy the data again";
    }

    /** Serves an XREAD, which never blocks. */
    void read(Request request, Args args) {
        loop.execute(() -> {
            FeedRead read = FeedRead.of(request, args, log);
            if (read != null && !read.tryAnswer(log)) {
                // A replica that lagged may have been closed before it applied the last departure.
                read.fail(
                        status.slots().isEmpty()
                                ? "ENDED group " + status.group() + " was removed, and its feed has no more changes"
                                : gone(status.group()));
            }
        });
    }
}
