package dev.balsa.node.command.apply;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.Args;

/**
 * Receives the outcome of each command of an entry. The leader that proposed the entry answers its clients from here,
 * and every other replica discards the outcomes. A sink must not change the replicated state.
 */
public interface OutcomeSink {
    /** The reason a command of an entry was skipped. */
    enum Skip {
        /** The arguments were a part of a long command, or its earlier parts belong to another term. */
        INCOMPLETE,
        /** The client session of the command has ended. */
        SESSION_ENDED
    }

    /** Called before each command is decoded, and after the last. The leader runs its pipelined reads here. */
    default void advance(long seed) {}

    default void skipped(Skip why, Args args) {}

    /** The command was skipped because the group does not hold the slot, or a transaction has locked it. */
    default void slotUnavailable(int slot, Args args) {}

    /** The command is about to run. The sink may choose the protocol of the reply and how keys are touched. */
    default void executing(Call call, int database) {}

    /** Returns whether an operator has excluded the command that is about to run, on every replica. */
    default boolean isQuarantined(Args args) {
        return false;
    }

    /** The command has written its reply. */
    default void executed(Call call) {}

    /** The command has blocked, and has this id in {@link ReplicaState#waiters}. */
    default void blocked(Call call, long waiter) {}

    /** The blocked writes that the command has unblocked have run. */
    default void unblocked(long seed) {}
}
