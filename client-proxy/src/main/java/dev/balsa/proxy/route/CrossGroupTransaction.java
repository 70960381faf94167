package dev.balsa.proxy.route;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.LongCommands;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.RequestBytes;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.route.GroupStep.Answer;
import dev.balsa.proxy.route.GroupStep.Client;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/*
 *     participants, in order of id    LEND ─► LEND ─►             RETURN, to all at once
 *     coordinator, the last group                     SETTLE ─►   (the client has its reply)       SETTLED
 *
 * On the wire, LEND is the prepare message, SETTLE the commit, and RETURN the release. The transaction can abort at any
 * time before the commit is sent. If the commit gets no reply, the frontend asks the coordinator group for the outcome
 * (OUTCOME). If the frontend fails, the groups recover the transaction themselves.
 */

/**
 * Drives the two-phase commit of one command whose keys belong to several groups. {@link TransactionCoordinator} holds
 * the state that transactions share. Owned by an event loop.
 */
final class CrossGroupTransaction {
    /** The error of what may be tried again. */
    static final String AGAIN = "TRYAGAIN a group that has some of the keys does not answer";

    private static final String NO_LOAN = "NOLOAN";
    private static final String TOO_LARGE = "TOOLARGE";
    private static final int PAUSE_MILLIS = 2;
    private static final int CHANGE_WORDS = 5;
    private static final byte[] NOTHING_DONE = {};
    /** A command that needs more waits for its turn. */
    private static final int SMALL_BYTES = 1 << 20;
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int LARGE_TIMEOUT_MILLIS = 8_000;

    private final Router router;
    private final TransactionCoordinator coordinator;
    private final Pending whole;
    private final Client client;
    private final CrossGroupCommand command;
    private final Consumer<byte[]> answer;
    private final TreeMap<Integer, Set<byte[]>> participants = new TreeMap<>();
    private final List<byte[]> values = new ArrayList<>();
    /** Lenders that may have lent something. */
    private final List<Integer> asked = new ArrayList<>();
    private long deadlineNanos;
    private SlotMap slots;
    private @Nullable WholeDatabases databases;
    private boolean large;
    private int coordinatorGroup;
    private long id;
    private long began;

    /** @param answer called with the command's reply; if it does not run, {@code whole} gets an error */
    CrossGroupTransaction(Router router, Pending whole, CrossGroupCommand command, Consumer<byte[]> answer) {
        this.router = router;
        this.coordinator = router.coordinator();
        this.whole = whole;
        this.command = command;
        this.answer = answer;
        this.client = Client.of(whole);
        this.slots = router.slots();
    }

    void start() {
        deadlineNanos = router.deadlineNanos();
        long bytes = LongCommands.bytes(command.args());
        if (bytes > Math.max(SMALL_BYTES, router.limits().crossGroupMaxBytes())) {
            failed("ERR a command with keys of several groups is longer than loan-max-bytes allows: give keys that are"
                    + " used together a hash tag, as in {user1}:name");
        } else if (bytes > SMALL_BYTES && !large) {
            beginAsLarge();
        } else {
            attempt();
        }
    }

    private void beginAsLarge() {
        release(NOTHING_DONE);
        large = true;
        coordinator.awaitTurn(this::start);
    }

    private void attempt() {
        new SortedKeys(router, client, command, this::prepareKeys, this::failed).start();
    }

    private void prepareKeys(List<byte[]> keys) {
        id = coordinator.nextId();
        values.clear();
        participants.clear();
        slots = router.slots();
        databases = command.needsAllGroups() ? new WholeDatabases(router, client, command) : null;
        for (int i = 0; databases != null && i < slots.count(); i++) {
            participants.put(slots.group(i), new TreeSet<>(Arrays::compare));
        }
        keys.forEach(key ->
                participants.computeIfAbsent(slots.groupOf(key), _ -> new TreeSet<>(Arrays::compare)).add(key));
        coordinatorGroup = command.coordinatorGroup(slots);
        if (coordinatorGroup == SlotMap.NONE || participants.containsKey(SlotMap.NONE)) {
            failed(Router.NOT_SERVED);
            return;
        }
        participants.remove(coordinatorGroup);
        coordinator.time(client, coordinatorGroup, millis -> {
            began = millis;
            prepareNext();
        }, this::failed);
    }

    // -- the lenders ----------------------------------------------------------------------------------------------

    private void prepareNext() {
        for (Map.Entry<Integer, Set<byte[]>> participant : participants.entrySet()) {
            if (!asked.contains(participant.getKey())) {
                asked.add(participant.getKey());
                prepare(participant.getKey(), participant.getValue());
                return;
            }
        }
        if (databases == null) {
            commit();
        } else {
            databases.read(participants, values, this::commit, this::failed);
        }
    }

    private void prepare(int participant, Set<byte[]> keys) {
        long most = Math.min(router.limits().crossGroupMaxBytes(), large ? Long.MAX_VALUE : SMALL_BYTES);
        long left = Math.max(0, most - values.stream().mapToLong(word -> word.length).sum());
        List<byte[]> words =
                words("BALSA", "LEND", id, coordinatorGroup, left, large ? LARGE_TIMEOUT_MILLIS : TIMEOUT_MILLIS,
                command.prepareKind());
        words.addAll(command.marks(slots, participant));
        words.addAll(keys);
        send(participant, words, new Answer() {
            @Override
            public void replied(byte[] reply) {
                if (reply[0] == '-') {
                    if (ReplyBytes.errorLine(reply).startsWith(NO_LOAN)) {
                        asked.removeLast();
                    }
                    failed(ReplyBytes.errorLine(reply));
                } else if (ReplyBytes.isNil(reply, 0)) {
                    asked.removeLast();
                    release(NOTHING_DONE);
                    end(SlotMap.NONE, () -> router.answerNil(whole));
                } else {
                    values.addAll(ReplyBytes.bulks(reply, 0));
                    prepareNext();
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

    private void send(int group, List<byte[]> words, Answer to) {
        GroupStep.send(router, client, group, RequestBytes.request(words), to);
    }

    // -- what did not come about ------------------------------------------------------------------------------------

    /** Nothing has happened. An error is the client's answer, but for those that only groups understand. */
    private void failed(String line) {
        boolean late = line.startsWith("VOID");
        if (late) {
            coordinator.forgetTime(coordinatorGroup);
        }
        if (!large && (line.startsWith(TOO_LARGE) || late && databases != null)) {
            beginAsLarge();
        } else if (late || line.startsWith("TRYAGAIN")) {
            again(AGAIN);
        } else {
            release(NOTHING_DONE);
            boolean old = line.startsWith("ERR unknown subcommand");
            end(SlotMap.NONE, line.startsWith(NO_LOAN) || old ? () -> router.withoutTwoPhaseCommit(whole, command)
                    : () -> router.fail(whole, line.replaceFirst("^" + TOO_LARGE, "ERR")));
        }
    }

    private void notDone(Refusal why) {
        if (why instanceof Refusal.Moving) {
            again(Retry.errorLine(why));
        } else {
            release(NOTHING_DONE);
            end(SlotMap.NONE, () -> router.fail(whole, Retry.errorLine(why)));
        }
    }

    /** Nothing has happened; it is tried anew, unless it is too late. */
    private void again(String line) {
        release(NOTHING_DONE);
        if (System.nanoTime() - deadlineNanos > 0) {
            end(SlotMap.NONE, () -> router.fail(whole, line));
        } else {
            var _ = client.loop().schedule(this::attempt, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    // -- the home -------------------------------------------------------------------------------------------------

    private void commit() {
        int keys = participants.values().stream().mapToInt(Set::size).sum();
        BitSet wholes = new BitSet();
        participants.keySet().forEach(participant -> wholes.set(participant, databases != null));
        List<byte[]> words = words("BALSA", command.needsMemory() ? "SETTLE" : "SETTLEFREE", id, began,
                client.protocol(), keys, values.size() / 4, router.limits().crossGroupMaxBytes(),
                wholes.isEmpty() ? "-" : Slots.text(wholes));
        participants.forEach((participant, names) -> names.forEach(name -> {
            words.addAll(words(participant));
            words.add(name);
        }));
        words.addAll(values);
        words.addAll(command.words(slots, coordinatorGroup));
        values.clear();
        send(coordinatorGroup, words, new Answer() {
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
                deadlineNanos = router.deadlineNanos();
                askOutcome();
            }
        });
    }

    private void askOutcome() {
        send(coordinatorGroup, words("BALSA", "OUTCOME", id, began), new Answer() {
            @Override
            public void replied(byte[] reply) {
                if (ReplyBytes.isNil(reply, 0)) {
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
                    end(coordinatorGroup, () -> whole.outcomeUnknown("the group that ran it does not answer"));
                } else {
                    var _ = client.loop()
                            .schedule(CrossGroupTransaction.this::askOutcome, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                }
            }
        });
    }

    /** It has run: the client has its answer, and the lenders get their keys. */
    private void done(byte[] reply) {
        int from = ReplyBytes.lineEnd(reply, 0);
        byte[] own = ReplyBytes.at(reply, from);
        release(Arrays.copyOfRange(reply, from + own.length, reply.length));
        if (ReplyBytes.isLost(reply, from)) {
            end(coordinatorGroup, () -> whole.outcomeUnknown("its reply is too long to be kept"));
        } else if (SortPatterns.isSort(command.entry()) && own[0] == '-' && own[1] == 'T') {
            again(ReplyBytes.errorLine(own)); // TRYAGAIN: there are other elements by now.
        } else {
            byte[] all = databases == null ? own : databases.merge(own);
            end(coordinatorGroup, () -> answer.accept(all));
        }
    }

    /**
     * Nothing must be done with the client's request after its answer: it is used for another one.
     *
     * @param ranIn the group that has taken the watchers from its marks itself
     */
    private void end(int ranIn, Runnable last) {
        for (int i = 0; command.isTransaction() && i < slots.count(); i++) {
            List<byte[]> marks = command.marks(slots, slots.group(i));
            if (marks.size() > 1 && slots.group(i) != ranIn) {
                List<byte[]> words = words("BALSA", "UNWATCH");
                words.addAll(marks.subList(1, marks.size()));
                GroupStep.ask(router, client, slots.group(i), words, _ -> {});
            }
        }
        if (large) {
            coordinator.endTurn(client.loop());
        }
        last.run();
    }

    /** @param changed what has become of keys, as SETTLE replies it; empty: nothing has run */
    private void release(byte[] changed) {
        List<byte[]> changes = changed.length == 0 ? List.of() : ReplyBytes.bulks(changed, 0);
        long of = id;
        int at = coordinatorGroup;
        int[] left = {asked.size()};
        if (asked.isEmpty() && changed.length > 0) {
            coordinator.done(client, at, of);
        }
        for (int participant : List.copyOf(asked)) {
            List<byte[]> words = words("BALSA", "RETURN", of);
            for (int i = 0; i < changes.size(); i += CHANGE_WORDS) {
                if (Arrays.equals(changes.get(i), words(participant).getFirst())) {
                    words.addAll(changes.subList(i + 1, i + CHANGE_WORDS));
                }
            }
            // If it fails, the groups find out by themselves.
            GroupStep.ask(router, client, participant, words, reply -> {
                if (reply[0] == ':' && --left[0] == 0 && changed.length > 0) {
                    coordinator.done(client, at, of);
                }
            });
        }
        asked.clear();
    }
}
