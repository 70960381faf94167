package dev.balsa.proxy.backend;

import dev.balsa.proto.acl.DatabaseAccess;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import java.util.stream.IntStream;

/**
 * The argument positions of XREAD and XREADGROUP. Immutable.
 *
 * @param streams the number of streams; 0 if the command is malformed
 * @param blockMillis negative if the command does not block
 */
public record StreamRead(int keysAt, int streams, long blockMillis) {
    /** The key prefix of the groups' change feeds, which are not streams in the keyspace. */
    public static final String FEED = DatabaseAccess.FEED_PREFIX;

    /** The prefix of the feed keys that name a group. They are not routed by slot; any node serves its own copy. */
    public static final String GROUP_FEED = FEED + "group:";

    /** Returns whether the command is an XREAD whose last key starts with {@link #GROUP_FEED}. */
    public static boolean readsGroupFeed(CommandSpec spec, Args args) {
        if (!spec.name().equals("xread")) {
            return false;
        }
        StreamRead read = of(args);
        return read.streams > 0 && args.text(read.idsAt() - 1).startsWith(GROUP_FEED);
    }

    public static StreamRead of(Args args) {
        long block = -1;
        int i = 1;
        while (i + 1 < args.count() && !args.is(i, "STREAMS")) {
            block = args.is(i, "BLOCK") ? args.number(i + 1) : block;
            i += args.is(i, "GROUP") ? 3 : args.is(i, "COUNT") || args.is(i, "BLOCK") || args.is(i, "CLAIM") ? 2 : 1;
        }
        int behind = Math.max(0, args.count() - i - 1);
        return new StreamRead(i + 1, behind % 2 == 0 ? behind / 2 : 0, block);
    }

    /** Returns whether the command is an XREAD that has the same meaning when it is retried. */
    public static boolean mayBeRepeated(CommandSpec spec, Args args) {
        return spec.name().equals("xread") && !of(args).hasRelativeId(args);
    }

    public int idsAt() {
        return keysAt + streams;
    }

    /** Returns whether an ID is relative ({@code $} or {@code +}), so that a retry would change its meaning. */
    public boolean hasRelativeId(Args args) {
        return IntStream.range(idsAt(), idsAt() + streams)
                .mapToObj(args::text)
                .anyMatch(id -> id.equals("$") || id.equals("+"));
    }

    public boolean hasFeed(Args args) {
        return IntStream.range(keysAt, idsAt()).anyMatch(at -> args.text(at).startsWith(FEED));
    }
}
