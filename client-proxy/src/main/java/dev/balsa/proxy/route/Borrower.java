package dev.balsa.proxy.route;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.route.GroupStep.Client;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * What the commands over several groups of one front share: their numbers, the groups' times, and the commands that are
 * done. Owned by an event loop.
 */
final class Borrower {
    /** A group's time that was heard longer ago is asked for anew; commands that began half an hour ago are refused. */
    private static final long TIME_MAX_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final int DONE_MILLIS = 50;
    private static final int DONE_MAX = 64;

    private final Router router;
    private final Map<Integer, Heard> times = new HashMap<>();
    private final Map<Integer, List<Long>> done = new HashMap<>();
    /** No two loops of any process have the same numbers. */
    private long lastId = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);

    private record Heard(long millis, long atNanos) {}

    Borrower(Router router) {
        this.router = router;
    }

    long nextId() {
        return ++lastId;
    }

    /** Gives the log's time of a group, as it was some time ago; an error line where the group cannot borrow. */
    void time(Client client, int group, Consumer<Long> then, Consumer<String> failed) {
        Heard heard = times.get(group);
        if (heard != null && System.nanoTime() - heard.atNanos < TIME_MAX_NANOS) {
            then.accept(heard.millis);
            return;
        }
        tell(client, group, List.of(), then, failed);
    }

    /** Every lender of a command has its keys back. */
    void done(Client client, int home, long id) {
        List<Long> ids = done.computeIfAbsent(home, _ -> new ArrayList<>());
        ids.add(id);
        if (ids.size() == 1) {
            var _ = client.loop().schedule(() -> tellDone(client, home, ids), DONE_MILLIS, TimeUnit.MILLISECONDS);
        } else if (ids.size() == DONE_MAX) {
            tellDone(client, home, ids);
        }
    }

    private void tellDone(Client client, int home, List<Long> ids) {
        // If it fails, the home finds out by itself.
        if (done.remove(home, ids)) {
            tell(client, home, ids, _ -> {}, _ -> {});
        }
    }

    private void tell(Client client, int group, List<Long> ids, Consumer<Long> then, Consumer<String> failed) {
        String[] words = new String[2 + ids.size()];
        words[0] = "BALSA";
        words[1] = "SETTLED";
        for (int i = 0; i < ids.size(); i++) {
            words[2 + i] = ids.get(i).toString();
        }
        long asked = System.nanoTime();
        GroupStep.send(router, client, group, Args.of(words), new GroupStep.Answer() {
            @Override
            public void replied(byte[] reply) {
                if (reply[0] != ':') {
                    failed.accept(ReplyBytes.errorLine(reply));
                    return;
                }
                long millis = ReplyBytes.number(reply, 0);
                times.put(group, new Heard(millis, asked));
                then.accept(millis);
            }

            @Override
            public void refused(Refusal why) {
                failed.accept(Retry.errorLine(why));
            }

            @Override
            public void unknown() {
                failed.accept(BorrowedKeys.AGAIN);
            }
        });
    }
}
