package dev.balsa.proxy.crossgroup;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** BLPOP, BZPOPMIN, BLMOVE and similar commands with keys of several groups. Owned by an event loop. */
final class CrossGroupPop extends GroupByGroup {
    private final Consumer<Consumer<byte[]>> transaction;
    private final String name;
    private final boolean counted;
    private final boolean moves;
    private final int keysAt;
    private final int keysEnd;
    private final long untilNanos;

    /** @param transaction runs the command as a transaction, and passes its reply on */
    CrossGroupPop(Router router, Pending whole, Args args, Consumer<Consumer<byte[]>> transaction) {
        super(router, whole, args);
        this.transaction = transaction;
        name = whole.entry().name();
        counted = name.endsWith("mpop");
        moves = name.equals("blmove") || name.equals("brpoplpush");
        keysAt = counted ? 3 : 1;
        long keys = counted ? args.number(2) : moves ? 1 : args.count() - 2;
        keysEnd = keysAt + Math.clamp(keys, 1, args.count() - keysAt);
        untilNanos = AwaitedKeys.untilNanos(seconds(args.text(counted ? 1 : args.count() - 1)));
    }

    /** If the timeout is not a number, the group that is queried first reports the error. */
    private static double seconds(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    @Override
    void start() {
        if (moves) {
            transaction.accept(reply -> tried(reply, keysEnd));
        } else {
            pop(run(keysAt, keysEnd));
        }
    }

    private void pop(Run run) {
        List<byte[]> command = words(0, counted ? 2 : 1);
        if (counted) {
            command.addAll(RequestBytes.words(run.to() - run.from()));
        }
        command.addAll(words(run.from(), run.to()));
        command.addAll(words(keysEnd, args.count()));
        withoutWaiting(run.group(), command, reply -> tried(reply, run.to()));
    }

    private void tried(byte[] reply, int next) {
        if (!ReplyBytes.isNil(reply, 0)) {
            answer(reply);
        } else if (next < keysEnd && whole.unblocked() == null) {
            pop(run(next, keysEnd));
        } else {
            String kind = name.startsWith("bz") ? "ZSET" : "LIST";
            Map<Integer, List<byte[]>> questions = new TreeMap<>();
            for (int at = keysAt; at < keysEnd; at++) {
                questions
                        .computeIfAbsent(groupAt(at), _ -> InternalCommand.AWAIT.words(kind))
                        .add(args.copy(at));
            }
            await(questions, untilNanos);
        }
    }
}
