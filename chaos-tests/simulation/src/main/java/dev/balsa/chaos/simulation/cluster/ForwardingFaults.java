package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.trial.Breakpoint;
import dev.balsa.chaos.simulation.trial.Target;
import dev.balsa.chaos.simulation.trial.Testbed;
import dev.balsa.chaos.simulation.watch.Violation;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Faults that delay or lose the requests that a frontend forwards to other servers, or their replies. */
record ForwardingFaults(Operator operator, Target target) {
    /** An estimate of the time in which a write is committed on a slow network and disk. */
    private static final int COMMIT_MILLIS = 60;
    /** The time in which the clients reach a step of a protocol that they use. */
    private static final int STEP_MILLIS = 1_000;
    /** The time in which the participants give up a transaction. */
    private static final int ORPHAN_MILLIS = 10_000;
    /** The time in which a replica notices that its disk is full. */
    private static final int DISK_CHECK_MILLIS = 300;

    private static final int LONG_REPLY_BYTES = 1_300_000;

    /** The requests that a server sends next arrive only after it has given up its links, and has recovered. */
    void lateRequests() {
        target.testbed
                .network()
                .abandon(
                        target.announced(target.anyOrCaught(operator.cluster().servers()))
                                .machine(),
                        Server.CLUSTER_PORT,
                        TimeUnit.MILLISECONDS.toNanos(target.any(List.of(1, 20, 50))),
                        TimeUnit.MILLISECONDS.toNanos(target.any(List.of(30, 200, 600))));
    }

    /** The requests that the victim has just sent take effect, but their replies never arrive. */
    void loseReplies() throws InterruptedException {
        Server victim =
                (Server) target.announced(target.anyOrCaught(operator.cluster().servers()));
        target.deafenFor(victim, COMMIT_MILLIS, Testbed::isFallible);
        operator.resetLinks(victim);
    }

    /** A frontend sends its commit only after the participants have had the transaction aborted. */
    void outlastCommit() throws InterruptedException {
        try (Breakpoint commit = target.breakAt(RareState.TRANSACTION_COMMITTING)) {
            if (commit.await(STEP_MILLIS).isPresent()) {
                target.await(RareState.ORPHANED_PARTICIPANT_RESOLVED, ORPHAN_MILLIS);
                Thread.sleep(target.random.nextInt(4 * COMMIT_MILLIS));
            }
        }
    }

    /** The disks are full when a frontend asks for the outcome of its writes, so its first query gets an error. */
    void refuseRecovery() throws InterruptedException {
        try (Breakpoint recovery = target.breakAt(RareState.SESSION_RECOVERING)) {
            loseReplies();
            if (recovery.await(COMMIT_MILLIS).isPresent()) {
                List<Runnable> heals = operator.cluster().nodes().stream()
                        .map(node -> Objects.requireNonNull(node.disk()).fill())
                        .toList();
                Thread.sleep(DISK_CHECK_MILLIS);
                recovery.resume();
                Thread.sleep(COMMIT_MILLIS);
                heals.forEach(Runnable::run);
            }
        }
    }

    /** A client does not read a long reply, whose link between the servers also carries the reads of other clients. */
    void readSlowly() throws InterruptedException {
        Server server = target.announced(target.any(operator.cluster().servers()));
        String piece = "piece";
        List<String> read = List.of(
                "EVAL_RO",
                "return string.rep(ARGV[1], ARGV[2])",
                "1",
                target.any(Convergence.TAGS),
                piece,
                Integer.toString(LONG_REPLY_BYTES / piece.length()));
        try (Session session =
                new Session(server, Server.PORT, operator.cluster().log(), "slow reader")) {
            session.send(List.of(read));
            Thread.sleep(target.random.nextInt(STEP_MILLIS));
            if (Session.plain(session.receive(read)) instanceof String reply
                    && !reply.startsWith("-")
                    && !reply.equals(piece.repeat(LONG_REPLY_BYTES / piece.length()))) {
                throw new Violation(server + " has changed a long reply");
            }
        } catch (IOException e) {
            operator.cluster().log().trace("the long reply is lost: " + e.getMessage());
        }
    }
}
