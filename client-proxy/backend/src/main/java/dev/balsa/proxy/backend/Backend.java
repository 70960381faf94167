package dev.balsa.proxy.backend;

import dev.balsa.proto.resp.Args;

/** Executes commands: a local slot group, a remote node, or the administrative commands of this process. */
public interface Backend {
    /** The start of the error for a command that would exceed {@code blocked-clients-max}. */
    String TOO_MANY_BLOCKED = "ERR too many blocked clients";

    /**
     * Submits a request, which is completed exactly once through {@link Request}, possibly before this method returns.
     * Called on the request's event loop. Never blocks or throws.
     *
     * @param args valid only during this call; the backend copies what it retains
     */
    void submit(Request request, Args args);

    /**
     * Calls {@link Run#accept}, and then has the effect of {@link #submit} for each command; or does nothing and returns
     * false. A backend must decline a run if it would refuse a write on arrival, because later commands would overtake it.
     */
    default boolean trySubmit(Run run) {
        return false;
    }

    /** True if a long-running script makes other clients get BUSY. Cheap and thread-safe. */
    default boolean isBusy() {
        return false;
    }

    /** As {@link #isBusy}, for a read-only script, which no other replica runs. */
    default boolean isBusyAlone() {
        return false;
    }

    /** True if memory is full and no key can be evicted, so commands are not queued for EXEC. Cheap and thread-safe. */
    default boolean isFull() {
        return false;
    }

    /** True for a local replica that knows no leader, as during an election. Cheap and thread-safe. */
    default boolean lacksLeader() {
        return false;
    }

    default ReadQuorum readQuorum() {
        return ReadQuorum.NONE;
    }

    /**
     * Unblocks a request that may be blocked; {@link Request#unblocked} is already set. The request completes as usual,
     * with the awaited data if that arrived first. Called on the request's event loop.
     *
     * @return whether this backend serves requests that can be unblocked
     */
    default boolean unblock(Request request) {
        return false;
    }
}
