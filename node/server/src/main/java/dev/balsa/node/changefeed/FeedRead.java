package dev.balsa.node.changefeed;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.StreamRead;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * An XREAD of a feed: {@code XREAD [COUNT n] [BLOCK ms] STREAMS balsa:feed:{0} id}. Owned by the group's loop.
 *
 * @param index the log index of the last entry read
 * @param number the number of the last change read within that entry
 * @param blockMillis the timeout; 0 to block indefinitely, -1 not to block
 */
record FeedRead(Request request, String key, long index, long number, long count, long blockMillis) {
    private static final long COUNT = 10_000;
    private static final int REPLY_BYTES = 1 << 20;

    static boolean isOne(Args args) {
        return args.count() > 2 && args.text(args.count() - 2).startsWith(StreamRead.FEED);
    }

    /** Parses the command. On failure, replies with an error and returns null. */
    static @Nullable FeedRead of(Request request, Args args, FeedLog feed) {
        long count = COUNT;
        long block = -1;
        int i = 1;
        for (; i + 3 < args.count() && !args.is(i, "STREAMS"); i += 2) {
            long value = args.number(i + 1);
            if (value < 0 || !args.is(i, "COUNT") && !args.is(i, "BLOCK")) {
                return refuse(request, value < 0 ? "ERR value is not an integer or out of range" : "ERR syntax error");
            }
            count = args.is(i, "COUNT") && value > 0 ? value : count;
            block = args.is(i, "BLOCK") ? value : block;
        }
        if (!args.is(i, "STREAMS") || i + 3 != args.count()) {
            return refuse(
                    request,
                    "ERR a feed must be the only stream in the command: XREAD [COUNT n] [BLOCK ms] STREAMS key id");
        }
        String id = args.text(i + 2);
        if (id.equals("$")) {
            return new FeedRead(request, args.text(i + 1), feed.newest(), Long.MAX_VALUE, count, block);
        }
        if (!id.matches("[0-9]{1,18}(-[0-9]{1,18})?")) {
            return refuse(request, "ERR Invalid stream ID specified as stream command argument");
        }
        String[] parts = id.split("-", -1);
        long index = Long.parseLong(parts[0]);
        long number = parts.length > 1 ? Long.parseLong(parts[1]) : 0;
        return new FeedRead(request, args.text(i + 1), index, number, count, block);
    }

    /** Replies with an error, and returns null. */
    static @Nullable FeedRead refuse(Request request, String line) {
        RespWriter reply = new RespWriter(128);
        reply.error(line);
        request.reply(reply.array(), 0, reply.length());
        return null;
    }

    void fail(String line) {
        var _ = refuse(request, line);
    }

    /** Returns whether the key names a group, so that the consumer follows slot migrations. */
    boolean isByGroup() {
        return key.startsWith(StreamRead.GROUP_FEED);
    }

    /** Replies with the available changes, or with an error if some are lost. Returns false if there are none. */
    boolean tryAnswer(FeedLog feed) {
        // With a slot key, the ID 0 means the oldest retained change.
        if ((index > 0 || isByGroup()) && !feed.hasAllAfter(index, number)) {
            fail("ERR changes after " + index + (number == Long.MAX_VALUE ? "" : "-" + number)
                    + " are no longer retained: the oldest available ones follow " + feed.oldest()
                    + "-0. Copy the data again, or resume from that ID");
            return true;
        }
        RespWriter changes = new RespWriter(1024).protocol(request.protocol());
        long[] found = new long[1];
        boolean byGroup = isByGroup();
        feed.read(index, number, new FeedLog.Reader() {
            private long at;

            @Override
            public boolean entry(long next) {
                at = next;
                return found[0] < count && changes.length() < REPLY_BYTES;
            }

            @Override
            public void change(int order, long millis, int database, String slots, Args command) {
                if (byGroup || !command.is(0, FeedLog.MARKER)) {
                    found[0]++;
                    write(changes, at + "-" + order, millis, database, byGroup ? slots : "", command);
                }
            }
        });
        if (found[0] == 0) {
            return false;
        }
        RespWriter reply = new RespWriter(changes.length() + 128).protocol(request.protocol());
        if (request.protocol() == 2) {
            reply.array(1);
            reply.array(2);
        } else {
            reply.map(1);
        }
        reply.bulk(key.getBytes(StandardCharsets.ISO_8859_1));
        reply.array(found[0]);
        reply.raw(changes.array(), 0, changes.length());
        request.reply(reply.array(), 0, reply.length());
        return true;
    }

    private static void write(RespWriter out, String id, long millis, int database, String slots, Args command) {
        out.array(2);
        out.bulk(id);
        out.array((slots.isEmpty() ? 6 : 8) + 2L * (command.count() - 1));
        out.bulk("time");
        out.bulk(millis);
        out.bulk("db");
        out.bulk(database);
        if (!slots.isEmpty()) {
            out.bulk("slots");
            out.bulk(slots);
        }
        out.bulk("command");
        out.bulk(command, 0);
        for (int i = 1; i < command.count(); i++) {
            out.bulk(i);
            out.bulk(command, i);
        }
    }

    /** Replies to a read that has timed out or was unblocked. */
    void end(boolean byError) {
        RespWriter reply = new RespWriter(64).protocol(request.protocol());
        if (byError) {
            reply.error("UNBLOCKED client unblocked via CLIENT UNBLOCK");
        } else {
            reply.nilArray();
        }
        request.reply(reply.array(), 0, reply.length());
    }
}
