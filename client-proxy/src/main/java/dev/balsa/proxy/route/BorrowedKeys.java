package dev.balsa.proxy.route;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReplyDecoder;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.route.GroupStep.Answer;
import dev.balsa.proxy.route.GroupStep.Client;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/*
 *     lenders, in the order of their ids    LEND ─► LEND ─►           RETURN, to all at once
 *     home, the last group                                 SETTLE ─►  (the client has its answer)        SETTLED
 *
 * Until SETTLE is sent nothing has happened, and everything can be given back. What becomes of a SETTLE that nobody has
 * answered, the home says (OUTCOME). If this front ends, the groups put things right by themselves.
 */

/** A command whose keys belong to several groups: one of them borrows those of the others. Owned by an event loop. */
final class BorrowedKeys {
    /** The error of what may be tried again. */
    static final String AGAIN = "TRYAGAIN a group that has some of the keys does not answer";

    private static final int PAUSE_MILLIS = 2;
    private static final int CHANGE_WORDS = 5;
    private static final byte[] NOTHING_DONE = {};

    private final Router router;
    private final Borrower borrower;
    private final Pending whole;
    private final Client client;
    private final WideCommand command;
    private final long deadlineNanos;
    private TreeMap<Integer, Set<byte[]>> lenders = new TreeMap<>();
    private final List<byte[]> values = new ArrayList<>();
    /** Lenders that may have lent something. */
    private final List<Integer> asked = new ArrayList<>();
    private int home;
    private long id;
    private long began;

    BorrowedKeys(Router router, Borrower borrower, Pending whole, WideCommand command) {
        this.router = router;
        this.borrower = borrower;
        this.whole = whole;
        this.command = command;
        this.client = new Client(whole.loop(), whole.database(), whole.protocol(), whole.clientId(), whole.origin());
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(router.limits().routeTimeoutMillis());
    }

    void start() {
        id = borrower.nextId();
        values.clear();
        asked.clear();
        lenders = new TreeMap<>();
        SlotMap slots = router.slots();
        for (byte[] key : command.keys()) {
            int group = slots.groupOf(Slots.slot(key, 0, key.length));
            if (group == SlotMap.NONE) {
                end(SlotMap.NONE, () -> router.fail(whole, Router.NOT_SERVED));
                return;
            }
            lenders.computeIfAbsent(group, _ -> new TreeSet<>(Arrays::compare)).add(key);
        }
        home = lenders.isEmpty() ? slots.group(0) : lenders.lastKey();
        if (!lenders.keySet().containsAll(command.marked())) {
            // A watched key has gone to another group, and its mark with it.
            end(SlotMap.NONE, () -> router.answerNil(whole));
            return;
        }
        lenders.remove(home);
        borrower.time(client, home, millis -> {
            began = millis;
            lendNext();
        }, this::failed);
    }

    // -- the lenders ----------------------------------------------------------------------------------------------

    private void lendNext() {
        for (Map.Entry<Integer, Set<byte[]>> lender : lenders.entrySet()) {
            if (!asked.contains(lender.getKey())) {
                asked.add(lender.getKey());
                lend(lender.getKey(), lender.getValue());
                return;
            }
        }
        settle();
    }

    private void lend(int lender, Set<byte[]> keys) {
        List<byte[]> words = words("BALSA", "LEND", id, home, router.limits().loanMaxBytes());
        words.addAll(command.marks(lender));
        words.addAll(keys);
        send(lender, words, new Answer() {
            @Override
            public void replied(byte[] reply) {
                if (reply[0] == '-') {
                    asked.removeLast();
                    failed(ReplyBytes.errorLine(reply));
                } else if (reply[1] == '-') {
                    asked.removeLast();
                    giveBack(NOTHING_DONE);
                    end(SlotMap.NONE, () -> router.answerNil(whole));
                } else {
                    values.addAll(ReplyBytes.bulks(reply, 0));
                    lendNext();
                }
            }

            @Override
            public void refused(Refusal why) {
                asked.removeLast();
                notDone(why);
            }

            @Override
            public void unknown() {
                again(AGAIN);
            }
        });
    }

    private void send(int group, List<byte[]> words, Answer answer) {
        GroupStep.send(router, client, group, Args.of(words.toArray(byte[][]::new)), answer);
    }

    // -- what did not come about ------------------------------------------------------------------------------------

    /** Nothing has happened. An error is the client's answer, but for those that only groups understand. */
    private void failed(String line) {
        if (line.startsWith("VOID") || line.startsWith("TRYAGAIN")) {
            again(AGAIN);
            return;
        }
        giveBack(NOTHING_DONE);
        end(SlotMap.NONE, () -> router.fail(whole, line.startsWith("NOLOAN") ? Router.CROSSSLOT : line));
    }

    private void notDone(Refusal why) {
        if (why instanceof Refusal.Moving) {
            again(Retry.errorLine(why));
        } else {
            giveBack(NOTHING_DONE);
            end(SlotMap.NONE, () -> router.fail(whole, Retry.errorLine(why)));
        }
    }

    /** Nothing has happened; it is tried anew, unless it is too late. */
    private void again(String line) {
        giveBack(NOTHING_DONE);
        if (System.nanoTime() - deadlineNanos > 0) {
            end(SlotMap.NONE, () -> router.fail(whole, line));
        } else {
            var _ = client.loop().schedule(this::start, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    // -- the home -------------------------------------------------------------------------------------------------

    private void settle() {
        int keys = lenders.values().stream().mapToInt(Set::size).sum();
        List<byte[]> words = words("BALSA", command.needsMemory() ? "SETTLE" : "SETTLEFREE", id, began,
                client.protocol(), keys, values.size() / 4);
        lenders.forEach((lender, names) -> names.forEach(name -> {
            words.addAll(words(lender));
            words.add(name);
        }));
        words.addAll(values);
        words.addAll(command.words(home));
        values.clear();
        send(home, words, new Answer() {
            @Override
            public void replied(byte[] reply) {
                if (reply[0] == '-') {
                    failed(ReplyBytes.errorLine(reply));
                } else {
                    done(reply);
                }
            }

            @Override
            public void refused(Refusal why) {
                notDone(why);
            }

            @Override
            public void unknown() {
                askOutcome();
            }
        });
    }

    private void askOutcome() {
        send(home, words("BALSA", "OUTCOME", id), new Answer() {
            @Override
            public void replied(byte[] reply) {
                if (reply[0] == '*' && reply[1] == '-') {
                    again(AGAIN);
                } else if (reply[0] == '*') {
                    done(reply);
                } else {
                    unknown();
                }
            }

            @Override
            public void refused(Refusal why) {
                unknown();
            }

            @Override
            public void unknown() {
                if (System.nanoTime() - deadlineNanos > 0) {
                    // The lenders will ask.
                    end(home, () -> whole.outcomeUnknown("the group that ran it does not answer"));
                } else {
                    var _ = client.loop().schedule(BorrowedKeys.this::askOutcome, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                }
            }
        });
    }

    /** It has run: the client has its answer, and the lenders get their keys. */
    private void done(byte[] reply) {
        int from = ReplyBytes.lineEnd(reply, 0);
        int length = new RespReplyDecoder().decode(reply, from, reply.length);
        giveBack(Arrays.copyOfRange(reply, from + length, reply.length));
        AwaitedKeys.Wish wish = command.wish();
        if (wish != null && (reply[from] == '_' || reply[from + 1] == '-')) {
            byte[] nothing = Arrays.copyOfRange(reply, from, from + length);
            new AwaitedKeys(router, whole, wish, nothing,
                    () -> new BorrowedKeys(router, borrower, whole, command).start()).start();
        } else if (ReplyBytes.isLost(reply, from)) {
            end(home, () -> whole.outcomeUnknown("its reply is too long to be kept"));
        } else {
            end(home, () -> whole.reply(reply, from, length));
        }
    }

    /** Nothing must be done with the client's request after its answer: it is used for another one. */
    private void end(int ranIn, Runnable answer) {
        command.ended(ranIn);
        answer.run();
    }

    /** @param changed what has become of keys, as SETTLE replies it; empty: nothing has run */
    private void giveBack(byte[] changed) {
        List<byte[]> changes = changed.length == 0 ? List.of() : ReplyBytes.bulks(changed, 0);
        long of = id;
        int at = home;
        int[] left = {asked.size()};
        for (int lender : List.copyOf(asked)) {
            List<byte[]> words = words("BALSA", "RETURN", of);
            for (int i = 0; i < changes.size(); i += CHANGE_WORDS) {
                if (Arrays.equals(changes.get(i), words(lender).getFirst())) {
                    words.addAll(changes.subList(i + 1, i + CHANGE_WORDS));
                }
            }
            send(lender, words, new Answer() {
                @Override
                public void replied(byte[] reply) {
                    if (reply[0] == ':' && --left[0] == 0 && changed.length > 0) {
                        borrower.done(client, at, of);
                    }
                }

                // The groups find out by themselves.
                @Override
                public void refused(Refusal why) {}

                @Override
                public void unknown() {}
            });
        }
        asked.clear();
    }
}
