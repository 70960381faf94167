package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import dev.balsa.node.change.Outcome;
import dev.balsa.node.change.Refusal;
import dev.balsa.proto.error.UserError;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command whose change continues in the background, and which can wait for its end. */
abstract class LongChangeCommand extends ChangeCommand {
    private static final int MAP_SECONDS = 5;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            order = 1,
            description = "Wait up to this many seconds until the change is complete.")
    private int timeout;

    private @Nullable Deadline deadline;

    /** The time counts from the first call. */
    Deadline deadline() {
        if (deadline == null) {
            deadline = Deadline.after(timeout);
        }
        return deadline;
    }

    /** Like {@link #await(Change, Consumer, UnaryOperator)}, and prints the progress. */
    boolean follow(Change change, String afterTimeout) throws InterruptedException {
        ChangeProgress printer = new ChangeProgress(this::println);
        return await(change, now -> printer.update(now.detail(), now.steps(), now.bytes()), _ -> afterTimeout);
    }

    boolean await(Change change, UnaryOperator<String> afterTimeout) throws InterruptedException {
        return await(change, _ -> {}, afterTimeout);
    }

    /**
     * Returns true when the change is complete, or false if the user does not want to wait.
     *
     * @param afterTimeout completes the error message, given what remains to be done
     */
    private boolean await(Change change, Consumer<Outcome.Progress> pending, UnaryOperator<String> afterTimeout)
            throws InterruptedException {
        if (dryRun || timeout <= 0) {
            return false;
        }
        Deadline end = deadline();
        String remaining;
        do {
            try {
                Outcome.Progress now = cluster.admin().progress(change);
                if (now.done()) {
                    awaitMap(now.mapEpoch());
                    return true;
                }
                pending.accept(now);
                remaining = now.detail();
            } catch (Refusal refusal) {
                if (!refusal.code().isTransient()) {
                    throw refusal;
                }
                remaining = String.valueOf(refusal.getMessage());
            }
        } while (end.pause());
        throw new UserError("timeout after " + timeout + " s" + afterTimeout.apply(remaining));
    }

    /** Lets the user's next command see the change at the same address. */
    private void awaitMap(long epoch) {
        Deadline end = Deadline.after(MAP_SECONDS);
        while (cluster.report().map().epoch() < epoch && end.pause()) {
            // A follower or a proxy learns of a map after the leader.
        }
    }
}
