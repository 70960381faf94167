package dev.balsa.proxy.crossgroup;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.route.GroupRequests;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A keyless command over several groups: DBSIZE, KEYS, RANDOMKEY, SCAN, FLUSHDB, FLUSHALL, scripts and functions. Owned
 * by an event loop.
 */
final class EveryGroup {
    private static final String NOT_BUSY = "NOTBUSY No scripts in execution right now.";

    private final Router router;
    private final Pending whole;

    EveryGroup(Router router, Pending whole) {
        this.router = router;
        this.whole = whole;
    }

    /** Executes the command on these groups, which are ordered by their first slots, and replies. */
    void start(int[] served, Args args) {
        int[] groups = whole.spec().killsScript()
                ? IntStream.concat(Arrays.stream(served), router.busyFollowers(whole.entry()))
                        .distinct()
                        .toArray()
                : served;
        if (groups.length == 0) {
            nothingHere();
            return;
        }
        CommandEntry entry = whole.entry();
        if (router.mode() == Mode.PLAIN && Router.visitsEverySlot(entry)) {
            new EverySlot(router, whole, entry, args, this::merge).start(groups);
            return;
        }
        switch (entry.name()) {
            case "scan" -> new ClusterScan(router, whole, groups, args).start();
            case "randomkey" -> randomKey(groups, args);
            case "function|load", "function|delete", "function|flush", "function|restore" ->
                changeFunctions(groups, RequestBytes.copy(args));
            default ->
                new GroupRequests(router, whole) {
                    @Override
                    protected boolean isFailure(byte[] reply) {
                        return super.isFailure(reply)
                                && !entry.spec().killsScript()
                                && !(entry.name().equals("script|show") && isUnknownScript(reply));
                    }

                    @Override
                    protected void complete(byte[][] replies) {
                        merge(replies);
                    }
                }.submit(entry, groups, args);
        }
    }

    /**
     * Changes the functions in the groups with slots, and then in the others. A migration copies the functions to a
     * group before its first slots. With this order, a change is either part of that copy or follows it.
     */
    private void changeFunctions(int[] owners, Args args) {
        new GroupRequests(router, whole) {
            @Override
            protected void complete(byte[][] replies) {
                int[] others = router.map().groups().stream()
                        .mapToInt(ClusterMap.Group::id)
                        .filter(group -> Arrays.stream(owners).noneMatch(owner -> owner == group))
                        .toArray();
                if (router.mode() == Mode.CLUSTER || others.length == 0) {
                    merge(replies);
                } else {
                    repeatIn(others, args, () -> merge(replies));
                }
            }
        }.submit(whole.entry(), owners, args);
    }

    /** Repeats a change in groups without slots. They may have it already, or be outdated, so ERR is no failure. */
    private void repeatIn(int[] groups, Args args, Runnable then) {
        new GroupRequests(router, whole) {
            @Override
            protected void completeWithoutRemoved(byte[][] replies) {
                then.run();
            }

            @Override
            protected boolean isFailure(byte[] reply) {
                return super.isFailure(reply) && !ReplyBytes.errorLine(reply).startsWith("ERR");
            }

            @Override
            protected void complete(byte[][] replies) {
                then.run();
            }
        }.submit(whole.entry(), groups, args);
    }

    /** Replies to a cluster-aware client on a node that leads no group. */
    private void nothingHere() {
        if (whole.entry().spec().killsScript()) {
            router.fail(whole, NOT_BUSY);
            return;
        }
        if (whole.entry().writes()) {
            router.fail(whole, "READONLY You can't write against a read only replica.");
            return;
        }
        RespWriter out = writer();
        switch (whole.entry().name()) {
            case "dbsize" -> out.integer(0);
            case "keys" -> out.array(0);
            case "scan" -> {
                out.array(2);
                out.bulk(0);
                out.array(0);
            }
            default -> out.nil();
        }
        answer(out);
    }

    private void merge(byte[][] replies) {
        RespWriter out = writer();
        switch (whole.entry().name()) {
            case "dbsize" -> out.integer(ReplyBytes.sum(replies));
            case "keys" -> {
                out.array(ReplyBytes.sum(replies));
                for (byte[] reply : replies) {
                    int from = ReplyBytes.lineEnd(reply, 0);
                    out.raw(reply, from, reply.length - from);
                }
            }
            case "script|load", "function|load" -> out.raw(replies[0], 0, replies[0].length);
            case "script|exists" -> existsSomewhere(replies, out);
            case "script|kill", "function|kill" -> killed(replies, out);
            case "function|stats" -> {
                byte[] busy = Arrays.stream(replies)
                        .filter(EveryGroup::reportsRunningScript)
                        .findFirst()
                        .orElse(replies[0]);
                out.raw(busy, 0, busy.length);
            }
            case "script|show" -> {
                byte[] text = Arrays.stream(replies)
                        .filter(reply -> reply[0] != '-')
                        .findFirst()
                        .orElse(replies[0]);
                out.raw(text, 0, text.length);
            }
            default -> out.ok();
        }
        answer(out);
    }

    /** Returns whether the reply is NOSCRIPT, which SCRIPT SHOW gets from a group that lacks the script. */
    private static boolean isUnknownScript(byte[] reply) {
        return reply.length > 3 && reply[1] == 'N' && reply[2] == 'O' && reply[3] == 'S';
    }

    /** Prefers the reply of a group that killed its script, then that of a group that runs one, then NOTBUSY. */
    private static void killed(byte[][] replies, RespWriter out) {
        byte[] chosen = replies[0];
        for (byte[] reply : replies) {
            boolean more = reply[0] == '+' || chosen[0] == '-' && chosen[1] == 'N';
            chosen = more ? reply : chosen;
        }
        out.raw(chosen, 0, chosen.length);
    }

    /** Returns whether the first field of a FUNCTION STATS reply is not nil. */
    private static boolean reportsRunningScript(byte[] reply) {
        int value = ReplyBytes.elementEnd(reply, ReplyBytes.lineEnd(reply, 0));
        return reply[value] != '_' && reply[value + 1] != '-';
    }

    /** A script exists if any group has it, because it then runs with any keys. */
    private static void existsSomewhere(byte[][] replies, RespWriter out) {
        int[] at = new int[replies.length];
        for (int i = 0; i < at.length; i++) {
            at[i] = ReplyBytes.lineEnd(replies[i], 0);
        }
        long scripts = ReplyBytes.number(replies[0], 0);
        out.array(scripts);
        for (long script = 0; script < scripts; script++) {
            long known = 0;
            for (int i = 0; i < at.length; i++) {
                known |= ReplyBytes.number(replies[i], at[i]);
                at[i] = ReplyBytes.lineEnd(replies[i], at[i]);
            }
            out.integer(known);
        }
    }

    // -- RANDOMKEY: groups are weighted by their number of keys -------------------------------------------------

    private void randomKey(int[] groups, Args args) {
        Args sizeRequest = Args.of("DBSIZE");
        CommandEntry sizes = router.commands().find(sizeRequest);
        Args kept = RequestBytes.copy(args);
        if (sizes == null) {
            randomKeyOf(groups, new long[groups.length], kept);
            return;
        }
        new GroupRequests(router, whole) {
            @Override
            protected void complete(byte[][] replies) {
                long[] weights = new long[replies.length];
                for (int i = 0; i < weights.length; i++) {
                    weights[i] = ReplyBytes.number(replies[i], 0);
                }
                randomKeyOf(groups, weights, kept);
            }
        }.submit(sizes, groups, sizeRequest);
    }

    private void randomKeyOf(int[] groups, long[] weights, Args kept) {
        int favourite = pick(weights);
        new GroupRequests(router, whole) {
            @Override
            protected void complete(byte[][] replies) {
                byte[] key = firstKey(replies[Math.min(favourite, replies.length - 1)], replies);
                if (ReplyBytes.isNil(key, 0) && router.mode() == Mode.PLAIN) {
                    // The keys may have migrated, also to a group that was not asked.
                    new EverySlot(router, whole, whole.entry(), kept, all -> answer(firstKey(key, all))).start(groups);
                } else {
                    answer(key);
                }
            }
        }.submit(whole.entry(), groups, kept);
    }

    private static byte[] firstKey(byte[] preferred, byte[][] others) {
        return Stream.concat(Stream.of(preferred), Arrays.stream(others))
                .filter(reply -> !ReplyBytes.isNil(reply, 0))
                .findFirst()
                .orElse(preferred);
    }

    private static int pick(long[] weights) {
        long left = Arrays.stream(weights).sum();
        if (left <= 0) {
            return 0;
        }
        left = ThreadLocalRandom.current().nextLong(left);
        int i = 0;
        while (left >= weights[i]) {
            left -= weights[i++];
        }
        return i;
    }

    private RespWriter writer() {
        return new RespWriter(256).protocol(whole.protocol());
    }

    private void answer(byte[] reply) {
        whole.reply(reply, 0, reply.length);
    }

    private void answer(RespWriter out) {
        whole.reply(out.array(), 0, out.length());
    }
}
