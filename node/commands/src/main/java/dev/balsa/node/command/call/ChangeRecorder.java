package dev.balsa.node.command.call;

/** Records the effects of commands on keys for external consumers of the change stream. Owned by the engine thread. */
public interface ChangeRecorder {
    /** Runs the command on the call exactly once. */
    void run(Command command, Call call);
}
