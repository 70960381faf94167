package dev.balsa.node.command.call;

/** Notes what commands do to keys, for those who follow from outside. Owned by the engine thread. */
public interface ChangeRecorder {
    /** Has the command run on the call, once. */
    void run(Command command, Call call);
}
