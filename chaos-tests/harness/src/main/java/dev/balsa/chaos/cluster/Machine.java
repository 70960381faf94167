package dev.balsa.chaos.cluster;

import java.io.IOException;

/** The process behind a node or proxy: a local child process, or a remote one that a script controls. */
sealed interface Machine permits ChildProcess, ScriptedMachine {
    /** Starts the process without waiting until it is ready. */
    void start() throws IOException;

    boolean isAlive();

    /** Sends SIGKILL, so nothing is flushed, and waits for the exit. */
    void kill();

    /** Sends SIGTERM and waits for the exit. */
    void stop();

    /** Pauses the process as if the machine were suspended. */
    void pause() throws IOException, InterruptedException;

    void resume() throws IOException, InterruptedException;
}
