package dev.balsa.proxy.series;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.series.LabelQuery;
import dev.balsa.proto.series.SeriesException;
import dev.balsa.proto.series.SeriesMerge;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.crossgroup.EverySlot;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.search.LargeSteps;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * A client's label query, which visits every slot once. A cluster-aware client also gets the result of all groups. Used
 * once, on the client's event loop.
 */
public final class LabelQueryCall {
    private final Router router;
    private final Pending whole;
    private final User user;
    private final Args args;
    private final LabelQuery query;

    private LabelQueryCall(Client client, Pending whole, Args args) {
        this.router = client.loop().router(Mode.PLAIN);
        this.whole = whole;
        this.user = client.session().account().user();
        this.args = args;
        this.query = new LabelQuery(args);
    }

    /** Executes a command and replies to {@code pending}. */
    public static void run(Client client, Pending pending, Args args) {
        Router router = client.loop().router(Mode.PLAIN);
        try {
            new LabelQueryCall(client, pending, args.copy())
                    .ask(router.map().groups().size() == 1);
        } catch (SeriesException refusal) {
            router.fail(pending, refusal.line());
        }
    }

    /** @param isAlone whether one group is expected to have all slots, and can therefore apply GROUPBY itself */
    private void ask(boolean isAlone) {
        Args request = InternalCommand.SERIES.args(
                user.name(), user.rights(), isAlone ? RequestBytes.words(args) : query.ungrouped());
        CommandEntry entry = router.commands().find(request);
        SlotMap slots = router.slots();
        if (entry == null || slots.count() == 0) {
            router.fail(whole, SlotMap.NOT_SERVED);
            return;
        }
        new EverySlot(router, whole, entry, request, replies -> {
                    if (!isAlone) {
                        merge(replies);
                    } else if (replies.length == 1) {
                        whole.reply(replies[0], 0, replies[0].length);
                    } else {
                        ask(false);
                    }
                })
                .start(IntStream.range(0, slots.count()).map(slots::group).toArray());
    }

    private void merge(byte[][] replies) {
        int protocol = whole.protocol();
        LargeSteps steps = new LargeSteps(whole.loop());
        Arrays.stream(replies).forEach(reply -> steps.received(reply.length));
        steps.run(() -> merged(replies, protocol), result -> {
            RespWriter out = result.get();
            if (out.isLost()) {
                whole.replyTooLong();
            } else {
                whole.reply(out.array(), 0, out.length());
            }
        });
    }

    private RespWriter merged(byte[][] replies, int protocol) {
        RespWriter out = new RespWriter(256).protocol(protocol).limit(HeapLimits.REPLY_BYTES);
        try {
            SeriesMerge.merge(
                    query,
                    replies,
                    bytes -> SeriesException.check(
                            bytes <= HeapLimits.WORKING_BYTES,
                            "GROUPBY needs too much of the Java heap: use AGGREGATION or a shorter range, or raise -Xmx"),
                    out);
        } catch (SeriesException refusal) {
            out.error(refusal.line());
        }
        return out;
    }
}
