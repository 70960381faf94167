package dev.balsa.proxy.search;

import dev.balsa.proto.acl.IndexAccess;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.crossgroup.RoutedClient;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.twophase.OwnedSlots;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/*
 * Each group answers after a read barrier, and after the cross-group transactions that were open at that time. The
 * answers count only if
 *
 *     - all groups have used the definitions of the metadata group; a group that has not gets a copy
 *     - the groups have covered each slot exactly once, which may not be so while slots migrate
 *
 * Otherwise the round is repeated until the timeout. Within a round, a group is asked again while its index is not
 * complete, and, without a timeout, while it runs the search in the background.
 *
 * A ranked query first has a round that adds up the statistics.
 */

/** Collects a complete set of answers to a query from all groups. Used once, on the client's event loop. */
final class Scatter {
    private static final long PAUSE_MILLIS = 5;
    private static final long POLL_MILLIS = 1;

    private final SearchCall call;
    private final Router router;
    private final List<String> command;
    private final Consumer<List<Partial>> then;
    private final long deadlineNanos;
    private byte[] statistics = {};
    private boolean failed;

    /** @param timeoutMillis 0 for {@code route-timeout-millis} */
    Scatter(SearchCall call, List<String> command, long timeoutMillis, Consumer<List<Partial>> then) {
        this.call = call;
        this.router = call.router();
        this.command = command;
        this.then = then;
        this.deadlineNanos = timeoutMillis == 0 ? router.deadlineNanos()
                : System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    void start() {
        int[] groups = call.groups();
        SearchException.require(groups.length > 0, SlotMap.NOT_SERVED);
        String id = Long.toHexString(ThreadLocalRandom.current().nextLong());
        List<byte[]> request = InternalCommand.SEARCH.words(id, statistics, SearchCall.bytes(command));
        Partial[] parts = new Partial[groups.length];
        int[] unanswered = {groups.length};
        for (int i = 0; i < groups.length; i++) {
            int at = i;
            guarded(() -> ask(groups[at], request, part -> {
                parts[at] = part;
                if (--unanswered[0] == 0) {
                    onParts(groups, List.of(parts));
                }
            }));
        }
    }

    private void ask(int group, List<byte[]> request, Consumer<Partial> answered) {
        Runnable again = () -> ask(group, request, answered);
        new RoutedClient(router, call.whole()).send(group, request, response -> guarded(() -> {
            switch (response) {
                case Response.Reply(byte[] reply) when reply[0] == '-' ->
                        throw new SearchException(ReplyBytes.errorLine(reply));
                case Response.Reply(byte[] reply) -> onPart(Partial.of(ReplyBytes.bulk(reply, 0)), again, answered);
                case Response.Refused(Request.Refusal why, _) -> retry(why.errorLine(), again);
                case Response.Unknown(String reason) -> retry("TRYAGAIN a group has not answered: " + reason, again);
            }
        }));
    }

    private void onPart(Partial part, Runnable again, Consumer<Partial> answered) {
        switch (part.outcome()) {
            case Partial.Running _ -> later(POLL_MILLIS, again);
            case Partial.Building _ -> retry("TRYAGAIN the index is being built, or waits for a long search:"
                    + " FT.INFO shows the progress", again);
            default -> answered.accept(part);
        }
    }

    private void onParts(int[] groups, List<Partial> parts) {
        int[] behind = IntStream.range(0, groups.length)
                .filter(i -> !parts.get(i).catalog().equals(parts.getFirst().catalog())).map(i -> groups[i]).toArray();
        if (behind.length > 0) {
            call.copyCatalog(behind, () -> retry("TRYAGAIN the definitions of the indexes are changing", this::start));
        } else {
            onAnswers(groups, parts);
        }
    }

    private void onAnswers(int[] groups, List<Partial> parts) {
        SearchException.require(call.user().allowsPrefixes(parts.getFirst().prefixes(), false), IndexAccess.DENIED);
        for (Partial part : parts) {
            if (part.outcome() instanceof Partial.Refused(String line)) {
                throw new SearchException(line);
            }
        }
        boolean ranks = !command.getFirst().equalsIgnoreCase("FT.INFO")
                && !command.getFirst().equalsIgnoreCase("FT.TAGVALS");
        if (!coverEachSlotOnce(groups, parts)) {
            retry(OwnedSlots.MIGRATING, this::start);
        } else if (ranks && parts.stream().anyMatch(part -> part.outcome() instanceof Partial.Counts)) {
            rank(parts);
        } else {
            then.accept(parts);
        }
    }

    /** A group that holds all slots has used its own statistics, and the other groups then have no documents. */
    private void rank(List<Partial> parts) {
        List<Partial> ranked = parts.stream().filter(part -> part.outcome() instanceof Partial.Rows).toList();
        if (!ranked.isEmpty()) {
            then.accept(ranked);
            return;
        }
        Partial.Counts sums = Partial.Counts.sum(parts.stream().map(part -> (Partial.Counts) part.outcome()).toList());
        statistics = new Partial("", null, List.of(), sums).toBytes();
        start();
    }

    /** The slots of a group that has never migrated any are those of the map. */
    private boolean coverEachSlotOnce(int[] groups, List<Partial> parts) {
        SlotMap map = router.slots();
        BitSet covered = new BitSet();
        long count = 0;
        for (int i = 0; i < groups.length; i++) {
            BitSet slots = parts.get(i).slots();
            count += slots == null ? map.size(groups[i]) : slots.cardinality();
            covered.or(slots == null ? map.slotsOf(groups[i]) : slots);
        }
        return count == Slots.COUNT && covered.cardinality() == Slots.COUNT;
    }

    private void retry(String error, Runnable step) {
        SearchException.require(System.nanoTime() - deadlineNanos < 0, error);
        later(PAUSE_MILLIS, step);
    }

    private void later(long millis, Runnable step) {
        var _ = call.whole().loop().schedule(() -> guarded(step), millis, TimeUnit.MILLISECONDS);
    }

    /** Runs a step, unless one for another group has ended the call with an error. */
    private void guarded(Runnable step) {
        if (!failed && !call.guarded(step)) {
            failed = true;
        }
    }
}
