package dev.balsa.proxy.twophase;

import dev.balsa.proto.internal.TransactionMessages;
import dev.balsa.proto.internal.TransactionMessages.Change;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Releases the participants of a committed transaction, and collects the replies of their branches. If a message is
 * lost, the groups' transaction recovery releases them. Used once, on an event loop.
 */
final class CommittedTransaction {
    private static final int RETRY_MILLIS = 20;

    private final GroupClient client;
    private final long id;
    private final List<Change> changes;
    private final IntConsumer forget;
    private final long deadlineNanos;
    private final Map<Integer, byte[]> replies = new HashMap<>();
    private final Set<Integer> awaited = new HashSet<>();
    private Consumer<Map<Integer, byte[]>> then = _ -> {};
    private int coordinator;
    private int locked;

    /** @param forget receives each group that may discard its record of the transaction */
    CommittedTransaction(GroupClient client, long id, List<Change> changes, IntConsumer forget) {
        this.client = client;
        this.id = id;
        this.changes = changes;
        this.forget = forget;
        deadlineNanos = client.clock().nanos()
                + TimeUnit.MILLISECONDS.toNanos(Math.max(
                        client.limits().routeTimeoutMillis(), client.limits().resumeWritesMillis()));
    }

    /**
     * @param branches the participants whose replies the client needs
     * @param whenReplied receives those replies by group, except for the ones that are lost
     */
    void release(
            int coordinatorGroup,
            List<Integer> participants,
            Set<Integer> branches,
            Consumer<Map<Integer, byte[]>> whenReplied) {
        coordinator = coordinatorGroup;
        locked = participants.size();
        awaited.addAll(branches);
        then = whenReplied;
        if (participants.isEmpty()) {
            forget.accept(coordinator);
        }
        participants.forEach(this::send);
        if (branches.isEmpty()) {
            then.accept(replies);
        }
    }

    private void send(int participant) {
        client.ask(participant, TransactionMessages.release(id, participant, changes), reply -> {
            if (reply[0] == '-'
                    && awaited.contains(participant)
                    && client.clock().nanos() - deadlineNanos < 0) {
                client.clock().schedule(RETRY_MILLIS, () -> send(participant));
                return;
            }
            if (reply[0] != '-' && --locked == 0) {
                forget.accept(coordinator);
            }
            if (reply[0] == '*') {
                replies.put(participant, reply);
                forget.accept(participant);
            }
            if (awaited.remove(participant) && awaited.isEmpty()) {
                then.accept(replies);
            }
        });
    }
}
