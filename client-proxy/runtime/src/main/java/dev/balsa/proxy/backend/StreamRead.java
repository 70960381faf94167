package dev.balsa.proxy.backend;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import java.util.stream.IntStream;

/**
 * Where the words of XREAD and XREADGROUP stand. Immutable.
 *
 * @param streams how many are named; 0: it is malformed
 * @param blockMillis below 0: it does not wait
 */
public record StreamRead(int keysAt, int streams, long blockMillis) {
    /** How the keys of the groups' changes begin; they are no streams of the keyspace. */
    public static final String FEED = "balsa:feed:";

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

    /** Whether it is an XREAD that means the same when it is sent again. */
    public static boolean mayBeRepeated(CommandSpec spec, Args args) {
        return spec.name().equals("xread") && !of(args).hasRelativeId(args);
    }

    public int idsAt() {
        return keysAt + streams;
    }

    /** Whether an id means something else when it is sent again later. */
    public boolean hasRelativeId(Args args) {
        return IntStream.range(idsAt(), idsAt() + streams).mapToObj(args::text)
                .anyMatch(id -> id.equals("$") || id.equals("+"));
    }

    public boolean hasFeed(Args args) {
        return IntStream.range(keysAt, idsAt()).anyMatch(at -> args.text(at).startsWith(FEED));
    }
}
