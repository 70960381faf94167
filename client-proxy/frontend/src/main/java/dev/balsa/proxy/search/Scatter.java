package dev.balsa.proxy.search;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.search.Batches;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.Report;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.crossgroup.RoutedClient;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.twophase.OwnedSlots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/*
 * Each group answers after a read barrier, and after the cross-group transactions that were open at that time. The
 * answers count only if
 *
 *     - all groups have used the definitions of the metadata group; a group that has not gets a copy
 *     - the groups have covered each slot exactly once, which may not be so while slots migrate
 *
 * Otherwise the round is repeated until the timeout. Within a round, a group is asked again while its index is not
 * complete, and while it runs the search in the background, which restarts the timeout.
 *
 * A ranked query first has a round that adds up the statistics. A normalized one then has a round that finds the
 * highest score.
 */

/** Collects a complete set of answers to a query from all groups. Used once, on the client's event loop. */
final class Scatter {
    private static final long PAUSE_MILLIS = 5;
    private static final long POLL_MILLIS = 1;

    private final SearchCall call;
    private final Router router;
    private final List<String> command;
    private final Consumer<List<Partial>> then;
    private final long timeoutMillis;
    private long deadlineNanos;
    private final List<Partial.Counts> counts = new ArrayList<>();
    private byte[] statistics = {};
    private List<byte[]> continuation = List.of();
    /** The current round; null once the call has failed. The steps of other rounds are ignored. */
    private @Nullable Round round;

    /** @param timeoutMillis 0 for {@code route-timeout-millis} */
    Scatter(SearchCall call, List<String> command, long timeoutMillis, Consumer<List<Partial>> then) {
        this.call = call;
        this.router = call.router();
        this.command = command;
        this.then = then;
        this.timeoutMillis = timeoutMillis;
        startTimeout();
    }

    /** Asks for the batch of a cursor that follows a row. */
    Scatter after(ResultRow row) {
        continuation = List.of(Letters.bytes(Batches.AFTER), row.toBytes());
        return this;
    }

    private void startTimeout() {
        deadlineNanos = timeoutMillis == 0
                ? router.deadlineNanos()
                : System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    void start() {
        Round begun = new Round();
        SearchException.require(begun.groups.length > 0, SlotMap.NOT_SERVED);
        round = begun;
        IntStream.range(0, begun.groups.length).forEach(at -> begun.guarded(() -> begun.ask(at)));
    }

    /** One request to each group. */
    private final class Round {
        final int[] groups = call.groups();
        /** Read before the requests, because a later map may show a migration that followed an answer. */
        private final SlotMap map = router.slots();

        private final List<byte[]> request = InternalCommand.SEARCH.words(
                Long.toHexString(ThreadLocalRandom.current().nextLong()),
                statistics,
                continuation,
                SearchCall.bytes(command));
        private final Partial[] parts = new Partial[groups.length];
        private final HeapBudget budget = new HeapBudget(HeapLimits.WORKING_BYTES);
        private final long beganNanos = System.nanoTime();
        private int unanswered = groups.length;

        void ask(int at) {
            if (!Arrays.equals(groups, call.groups())) {
                start();
                return;
            }
            new RoutedClient(router, call.whole())
                    .send(groups[at], request, response -> guarded(() -> onResponse(at, response)));
        }

        private void onResponse(int at, Response response) {
            switch (response) {
                case Response.Reply(byte[] reply)
                when reply[0] == '-' -> throw new SearchException(ReplyBytes.errorLine(reply));
                case Response.Reply(byte[] reply) -> {
                    call.steps().received(reply.length);
                    call.steps()
                            .run(
                                    () -> Partial.of(reply, ReplyBytes.lineEnd(reply, 0)),
                                    part -> guarded(() -> onPart(at, part.get())));
                }
                case Response.Refused(Request.Refusal why, var _) -> retry(why.errorLine(), () -> ask(at));
                case Response.Unknown(String reason) ->
                    retry("TRYAGAIN a group has not answered: " + reason, () -> ask(at));
            }
        }

        private void onPart(int at, Partial part) {
            if (part.outcome() instanceof Partial.Running) {
                startTimeout();
                later(POLL_MILLIS, () -> ask(at));
            } else if (part.outcome() instanceof Partial.Building) {
                retry("TRYAGAIN the index is being built: FT.INFO shows the progress", () -> ask(at));
            } else {
                budget.spend(part.heapBytes());
                parts[at] = part;
                call.profile().answered(groups[at], part.outcome(), System.nanoTime() - beganNanos);
                if (--unanswered == 0) {
                    checkCatalogs();
                }
            }
        }

        private void checkCatalogs() {
            int[] behind = IntStream.range(0, groups.length)
                    .filter(i -> !parts[i].catalog().equals(parts[0].catalog()))
                    .map(i -> groups[i])
                    .toArray();
            if (behind.length > 0) {
                call.copyCatalog(
                        behind,
                        () -> retry("TRYAGAIN the definitions of the indexes are changing", Scatter.this::start));
            } else {
                onAnswers();
            }
        }

        private void onAnswers() {
            call.requireAccess(parts[0].prefixes());
            for (Partial part : parts) {
                if (part.outcome() instanceof Partial.Refused(String line)) {
                    throw new SearchException(line);
                }
            }
            boolean ranks = !command.getFirst().equalsIgnoreCase("FT.INFO") && Report.of(command.getFirst()) == null;
            if (!coversEachSlotOnce()) {
                retry(OwnedSlots.MIGRATING, Scatter.this::start);
            } else if (ranks && Arrays.stream(parts).anyMatch(part -> part.outcome() instanceof Partial.Counts)) {
                rank(List.of(parts));
            } else {
                then.accept(List.of(parts));
            }
        }

        /** The slots of a group that has never migrated any are those of the map. */
        private boolean coversEachSlotOnce() {
            BitSet covered = new BitSet();
            long count = 0;
            for (int i = 0; i < groups.length; i++) {
                BitSet slots = parts[i].slots();
                count += slots == null ? map.size(groups[i]) : slots.cardinality();
                covered.or(slots == null ? map.slotsOf(groups[i]) : slots);
            }
            return count == Slots.COUNT && covered.cardinality() == Slots.COUNT;
        }

        void guarded(Runnable step) {
            if (equals(round) && !call.guarded(step)) {
                round = null;
            }
        }
    }

    /** A group that holds all slots has used its own statistics, and the other groups then have no documents. */
    private void rank(List<Partial> parts) {
        List<Partial> ranked = parts.stream()
                .filter(part -> part.outcome() instanceof Partial.Rows)
                .toList();
        if (!ranked.isEmpty()) {
            then.accept(ranked);
            return;
        }
        parts.forEach(part -> counts.add((Partial.Counts) part.outcome()));
        statistics = new Partial("", null, List.of(), Partial.Counts.sum(counts)).toBytes();
        start();
    }

    private void retry(String error, Runnable step) {
        SearchException.require(System.nanoTime() - deadlineNanos < 0, error);
        later(PAUSE_MILLIS, step);
    }

    private void later(long millis, Runnable step) {
        Round current = Objects.requireNonNull(round);
        var _ = call.whole().loop().schedule(() -> current.guarded(step), millis, TimeUnit.MILLISECONDS);
    }
}
