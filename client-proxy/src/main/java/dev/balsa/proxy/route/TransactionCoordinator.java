package dev.balsa.proxy.route;

import dev.balsa.proxy.backend.RequestBytes;
import dev.balsa.proxy.route.GroupStep.Client;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * State that the cross-group transactions of a frontend share: transaction ids, the log times of the groups, and the
 * completed transactions. Owned by an event loop.
 */
final class TransactionCoordinator {
    /** A group's time that was heard longer ago is asked for anew; commands that began half an hour ago are refused. */
    private static final long TIME_MAX_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long REFUSED_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int DONE_MILLIS = 50;
    private static final int DONE_MAX = 64;

    private final Router router;
    private final Map<Integer, ClockSample> times = new HashMap<>();
    private final Map<Integer, List<Long>> done = new HashMap<>();
    /** Commands with large values; the first has its turn. */
    private final ArrayDeque<Runnable> large = new ArrayDeque<>();
    private long refusedNanos = System.nanoTime() - REFUSED_NANOS;
    /** No two loops of any process have the same numbers. */
    private long lastId = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);

    private record ClockSample(long millis, long atNanos) {}

    TransactionCoordinator(Router router) {
        this.router = router;
    }

    long nextId() {
        return ++lastId;
    }

    /** Gives the log's time of a group, as it was some time ago; an error line where the group cannot borrow. */
    void time(Client client, int group, Consumer<Long> then, Consumer<String> failed) {
        ClockSample heard = times.get(group);
        if (heard != null && System.nanoTime() - heard.atNanos < TIME_MAX_NANOS) {
            then.accept(heard.millis);
            return;
        }
        sendCommand(client, group, List.of(), then, failed);
    }

    /** The group's time may have jumped. */
    void forgetTime(int group) {
        times.remove(group);
    }

    /** A group cannot lend: it follows another server, or has a member of an older version. */
    void refused() {
        refusedNanos = System.nanoTime();
    }

    /** Whether that was said a short while ago. */
    boolean isRefused() {
        return System.nanoTime() - refusedNanos < REFUSED_NANOS;
    }

    /** Commands with large values run one after the other, so that memory stays bounded. */
    void awaitTurn(Runnable command) {
        large.add(command);
        if (large.size() == 1) {
            command.run();
        }
    }

    void endTurn(EventLoop loop) {
        large.removeFirst();
        if (!large.isEmpty()) {
            loop.execute(large.getFirst());
        }
    }

    /** Every lender of a command has its keys back. */
    void done(Client client, int home, long id) {
        List<Long> ids = done.computeIfAbsent(home, _ -> new ArrayList<>());
        ids.add(id);
        if (ids.size() == 1) {
            var _ = client.loop().schedule(() -> sendDone(client, home, ids), DONE_MILLIS, TimeUnit.MILLISECONDS);
        } else if (ids.size() == DONE_MAX) {
            sendDone(client, home, ids);
        }
    }

    private void sendDone(Client client, int home, List<Long> ids) {
        // If it fails, the home finds out by itself.
        if (done.remove(home, ids)) {
            sendCommand(client, home, ids, _ -> {}, _ -> {});
        }
    }

    private void sendCommand(Client client, int group, List<Long> ids, Consumer<Long> then, Consumer<String> failed) {
        List<byte[]> words = RequestBytes.words("BALSA", "SETTLED");
        words.addAll(RequestBytes.words(ids.toArray()));
        long asked = System.nanoTime();
        GroupStep.ask(router, client, group, words, reply -> {
            if (reply[0] != ':') {
                failed.accept(ReplyBytes.errorLine(reply));
                return;
            }
            long millis = ReplyBytes.number(reply, 0);
            times.put(group, new ClockSample(millis, asked));
            then.accept(millis);
        });
    }
}
