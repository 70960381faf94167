package dev.balsa.chaos.simulation.consensus;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The proposals of a run. Each is answered once, is applied at one index at most, and is never applied if its failure
 * has said so.
 */
final class Proposals {
    static final String MEMBERSHIP_CHANGE = "a membership change";

    private static final int[] ENTRY_BYTES = {16, 16, 100, 100, 100, 700, 3_000};
    /** More than the shared log thread takes, and than a segment holds. */
    private static final int LONG_ENTRY_BYTES = 70_000;

    private final List<Pending> all = new ArrayList<>();
    private final List<Call> calls = new ArrayList<>();
    private long acknowledged;

    private record Call(String what, CompletableFuture<?> result, SimulatedProcess process) {
        boolean isPending() {
            return !result.isDone() && process.isAlive();
        }
    }

    private final class Pending implements Proposal {
        final int id = all.size();
        final SimulatedProcess process = SimulatedProcess.current();
        long index;
        boolean answered;
        boolean refused;

        @Override
        public void failed(RaftFailure failure) {
            answer();
            refused = !(failure instanceof RaftFailure.OutcomeUnknown);
            require(!refused || index == 0, "is refused with " + failure + " after it was applied");
        }

        void answer() {
            require(!answered, "is answered twice");
            answered = true;
        }

        void require(boolean condition, String otherwise) {
            if (!condition) {
                Violation.report("proposal " + id + " " + otherwise);
            }
        }
    }

    void propose(RaftGroup group, Random random) {
        Pending pending = new Pending();
        all.add(pending);
        byte[] entry =
                new byte[random.nextInt(300) == 0 ? LONG_ENTRY_BYTES : ENTRY_BYTES[random.nextInt(ENTRY_BYTES.length)]];
        // A torn write of zeros would look complete.
        Arrays.fill(entry, (byte) (pending.id | 1));
        group.propose(ByteBuffer.wrap(entry).putLong(0, pending.id), pending);
    }

    /** @param proposal what Raft has passed with the entry */
    void applied(long id, long index, @Nullable Proposal proposal) {
        Pending pending = all.get((int) id);
        pending.require(!pending.refused, "is applied after its refusal");
        pending.require(pending.index == 0 || pending.index == index, "is applied twice");
        pending.index = index;
        if (proposal != null) {
            pending.require(proposal.equals(pending), "is applied with the callback of another");
            pending.answer();
            acknowledged++;
        }
    }

    /** The other requests to a group must be answered too. */
    void expectAnswer(String what, CompletableFuture<?> result) {
        calls.add(new Call(what, result, SimulatedProcess.current()));
    }

    /** A change that waits for the end of the leases is not in the log yet, and may no longer be desired. */
    boolean awaitsMembershipChange() {
        return calls.stream().anyMatch(call -> call.what.equals(MEMBERSHIP_CHANGE) && call.isPending());
    }

    long acknowledged() {
        return acknowledged;
    }

    /** Describes a request of a running process that has no answer. */
    String unanswered() {
        return all.stream()
                .filter(pending -> !pending.answered && pending.process.isAlive())
                .findAny()
                .map(pending -> "proposal " + pending.id + " has no answer")
                .or(() -> calls.stream().filter(Call::isPending).findAny().map(call -> call.what + " has no answer"))
                .orElse("");
    }
}
