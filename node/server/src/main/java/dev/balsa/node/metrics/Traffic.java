package dev.balsa.node.metrics;

import dev.balsa.node.command.call.Transaction;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Observes the sizes and the keys of the commands that this node answers, for COMMANDLOG, HOTKEYS and CLUSTER
 * SLOT-STATS. With the default settings, it sees only commands of a megabyte or more. Thread-safe.
 */
public final class Traffic {
    private static final Args EXEC = Args.of("EXEC");

    private final SlowLog largeRequests;
    private final SlowLog largeReplies;
    private volatile long largeRequestBytes = Long.MAX_VALUE;
    private volatile long largeReplyBytes = Long.MAX_VALUE;
    private volatile @Nullable HotKeys hotKeys;
    private volatile @Nullable SlotStats slots;

    Traffic(SlowLog largeRequests, SlowLog largeReplies) {
        this.largeRequests = largeRequests;
        this.largeReplies = largeReplies;
    }

    public void follow(Settings settings) {
        settings.followNumber("commandlog-request-larger-than", bytes -> largeRequestBytes = threshold(bytes));
        settings.followNumber("commandlog-reply-larger-than", bytes -> largeReplyBytes = threshold(bytes));
        settings.follow("commandlog-large-request-max-len", value -> largeRequests.lengthMax(Kind.toInt(value)));
        settings.follow("commandlog-large-reply-max-len", value -> largeReplies.lengthMax(Kind.toInt(value)));
        settings.follow(
                "cluster-slot-stats-enabled",
                value -> slots = value.equals("yes") ? Objects.requireNonNullElseGet(slots, SlotStats::new) : null);
    }

    private static long threshold(long bytes) {
        return bytes < 0 ? Long.MAX_VALUE : bytes;
    }

    public SlowLog largeRequests() {
        return largeRequests;
    }

    public SlowLog largeReplies() {
        return largeReplies;
    }

    /** Returns the current or last session of HOTKEYS, or null. */
    public @Nullable HotKeys hotKeys() {
        return hotKeys;
    }

    public void hotKeys(@Nullable HotKeys session) {
        hotKeys = session;
    }

    /** Returns null unless {@code cluster-slot-stats-enabled} is set. */
    public @Nullable SlotStats slots() {
        return slots;
    }

    /** CONFIG RESETSTAT. */
    public void reset() {
        slots = slots == null ? null : new SlotStats();
    }

    /** Returns whether commands of these sizes, or smaller ones, may need {@link #record}. */
    boolean observes(long requestBytes, long replyBytes) {
        HotKeys session = hotKeys;
        return requestBytes >= largeRequestBytes
                || replyBytes >= largeReplyBytes
                || slots != null
                || session != null && session.isActive();
    }

    void record(Request request, Args args, long nanos, long replyBytes) {
        CommandSpec spec = request.spec();
        boolean isTransaction = Transaction.isOne(spec);
        long requestBytes = (long) args.end() - args.start();
        if (requestBytes >= largeRequestBytes && !spec.has(CommandFlag.SKIP_SLOWLOG)) {
            largeRequests.record(requestBytes, isTransaction ? EXEC : args, request.clientId());
        }
        if (replyBytes >= largeReplyBytes && !spec.has(CommandFlag.SKIP_SLOWLOG)) {
            largeReplies.record(replyBytes, isTransaction ? EXEC : args, request.clientId());
        }
        if (isTransaction) {
            TransactionCommands.forEach(
                    args,
                    (inner, words, count) ->
                            attribute(inner, words, nanos / count, requestBytes / count, replyBytes / count));
        } else {
            attribute(spec, args, nanos, requestBytes, replyBytes);
        }
    }

    private void attribute(CommandSpec spec, Args args, long nanos, long requestBytes, long replyBytes) {
        List<Integer> keys = new ArrayList<>();
        if (SpecTable.keys(spec, args, keys::add) <= 0) {
            keys.clear();
        }
        SlotStats bySlot = slots;
        if (bySlot != null) {
            int count = keys.size();
            keys.forEach(
                    at -> bySlot.add(Slots.slot(args, at), nanos / count, requestBytes / count, replyBytes / count));
        }
        HotKeys session = hotKeys;
        if (session != null && session.isActive()) {
            session.add(args, keys, nanos, requestBytes + replyBytes);
        }
    }
}
