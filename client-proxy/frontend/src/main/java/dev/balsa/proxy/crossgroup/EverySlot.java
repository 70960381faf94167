package dev.balsa.proxy.crossgroup;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.route.GroupRequests;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.twophase.OwnedSlots;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/*
 *     BALSA HELD to each group ─► the command to each group ─► BALSA HELD to each group
 *
 * Keys that migrate between two parts of the command would be visited twice or not at all. None has migrated if the
 * groups own each slot exactly once before the command and report the same ownership after it. Otherwise the command is
 * restarted, as it is if a group has been removed.
 */

/**
 * A non-cluster client's command that must visit each slot exactly once, such as DBSIZE or FLUSHALL. Single use, on an
 * event loop.
 */
public final class EverySlot {
    private static final long AGAIN_MILLIS = 5;

    private final Router router;
    private final Pending whole;
    private final CommandEntry entry;
    private final Args args;
    private final Consumer<byte[][]> answer;
    private final long deadlineNanos;

    /** @param answer called with the replies of the groups, unless the client has received an error */
    public EverySlot(Router router, Pending whole, CommandEntry entry, Args args, Consumer<byte[][]> answer) {
        this.router = router;
        this.whole = whole;
        this.entry = entry;
        this.args = RequestBytes.copy(args);
        this.answer = answer;
        this.deadlineNanos = router.deadlineNanos();
    }

    /** @param groups the groups that are known to own slots */
    public void start(int[] groups) {
        Args question = InternalCommand.OWNED_SLOTS.args();
        CommandEntry held = router.commands().find(question);
        if (held == null) {
            // The nodes run a release without slot migration.
            ask(entry, groups, args, answer);
            return;
        }
        ask(held, groups, question, before -> {
            if (slots(groups, before) != Slots.COUNT) {
                again();
                return;
            }
            ask(
                    entry,
                    groups,
                    args,
                    replies -> ask(held, groups, question, behind -> {
                        if (Arrays.deepEquals(before, behind)) {
                            answer.accept(replies);
                        } else {
                            again();
                        }
                    }));
        });
    }

    private void ask(CommandEntry asked, int[] groups, Args request, Consumer<byte[][]> then) {
        new GroupRequests(router, whole) {
            @Override
            protected boolean isFailure(byte[] reply) {
                // An older release does not know the query.
                return super.isFailure(reply)
                        && (!InternalCommand.OWNED_SLOTS.is(asked.name())
                                || !ReplyBytes.errorLine(reply).startsWith("ERR"));
            }

            @Override
            protected void completeWithoutRemoved(byte[][] replies) {
                again();
            }

            @Override
            protected void complete(byte[][] replies) {
                then.accept(replies);
            }
        }.submit(asked, groups, request);
    }

    private long slots(int[] groups, byte[][] held) {
        return IntStream.range(0, groups.length)
                .mapToLong(i -> OwnedSlots.count(held[i], groups[i], router.slots()))
                .sum();
    }

    private void again() {
        if (System.nanoTime() - deadlineNanos >= 0) {
            router.fail(whole, OwnedSlots.MIGRATING);
            return;
        }
        // Include groups that have received their first slots in the meantime.
        var _ = whole.loop()
                .schedule(
                        () -> start(router.map().groups().stream()
                                .mapToInt(ClusterMap.Group::id)
                                .toArray()),
                        AGAIN_MILLIS,
                        TimeUnit.MILLISECONDS);
    }
}
