package dev.balsa.proxy.crossgroup;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A command that visits its groups one at a time, each with its own keys, and may then block on all of them. No value
 * leaves its group, so lists and streams may be of any size. Owned by an event loop.
 */
abstract class GroupByGroup {
    private static final int PAUSE_MILLIS = 2;

    final Router router;
    final Pending whole;
    final Args args;
    private long movingUntilNanos;

    /** Adjacent keys that belong to one group. */
    record Run(int group, int from, int to) {}

    /** @param args retained, not copied */
    GroupByGroup(Router router, Pending whole, Args args) {
        this.router = router;
        this.whole = whole;
        this.args = args;
    }

    /** Starts with the first key. Called again after blocking and after a slot migration. */
    abstract void start();

    /** Replies with the data consumed so far, which a later failure must not lose. Returns false if there is none. */
    boolean answersWithTaken() {
        return false;
    }

    /** The run that begins with the key at {@code from}. */
    final Run run(int from, int keysEnd) {
        int group = groupAt(from);
        int to = from + 1;
        while (to < keysEnd && groupAt(to) == group) {
            to++;
        }
        return new Run(group, from, to);
    }

    final int groupAt(int i) {
        return router.slots().groupOf(Slots.slot(args, i));
    }

    final List<byte[]> words(int from, int to) {
        return RequestBytes.words(RequestBytes.slice(args, from, to));
    }

    final void answer(byte[] reply) {
        whole.reply(reply, 0, reply.length);
    }

    /** Runs a command on a group inside a transaction, so that it cannot block. */
    final void withoutWaiting(int group, List<byte[]> command, Consumer<byte[]> then) {
        InternalCommand exec = whole.entry().writes() ? InternalCommand.EXEC_FREE : InternalCommand.EXEC_READ;
        List<byte[]> words = exec.words(0, whole.database(), command.size(), command);
        send(
                group,
                words,
                reply -> then.accept(
                        reply[0] == '-'
                                ? reply
                                : Arrays.copyOfRange(reply, ReplyBytes.lineEnd(reply, 0), reply.length)));
    }

    /** @param then called with the reply; if there is none, the command fails or restarts */
    final void send(int group, List<byte[]> words, Consumer<byte[]> then) {
        new RoutedClient(router, whole).send(group, words, response -> {
            switch (response) {
                // Avoid recursion: a local group may reply synchronously, and there may be thousands of keys.
                case Response.Reply(byte[] reply) -> whole.loop().execute(() -> then.accept(reply));
                case Response.Refused(Refusal why, var _) -> {
                    if (!answersWithTaken()) {
                        notDone(why);
                    }
                }
                case Response.Unknown _ ->
                    whole.outcomeUnknown(
                            "the outcome of a part of " + whole.entry().name() + " is unknown");
            }
        });
    }

    private void notDone(Refusal why) {
        movingUntilNanos = movingUntilNanos == 0 ? router.deadlineNanos() : movingUntilNanos;
        if (why instanceof Refusal.Migrating && System.nanoTime() - movingUntilNanos < 0) {
            var _ = whole.loop().schedule(this::start, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            router.giveUp(whole, why, args);
        }
    }

    /** See {@link AwaitedKeys#start}. */
    final void await(Map<Integer, List<byte[]>> questions, long untilNanos) {
        movingUntilNanos = 0;
        new AwaitedKeys(router, whole, this::start).start(questions, untilNanos);
    }
}
