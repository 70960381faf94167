package dev.balsa.node.replica;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;

/**
 * Defers the requests that the callback of a reply submits while an entry is being applied. A read between two commands
 * of the entry would change the time and the recording of key changes for the rest of it, on this replica only. Owned
 * by the group's loop.
 */
final class NestedRequests {
    private final ArrayDeque<Deferred> deferred = new ArrayDeque<>();
    private final BiConsumer<Request, Args> admit;
    private boolean inEntry;

    private record Deferred(Request request, Args args) {}

    /** @param admit receives a request when it may proceed */
    NestedRequests(BiConsumer<Request, Args> admit) {
        this.admit = admit;
    }

    void entryBegins() {
        inEntry = true;
    }

    /** Returns whether a request would run inside an entry, or overtake a deferred one. */
    boolean mustWait() {
        return inEntry || !deferred.isEmpty();
    }

    void add(Request request, Args args) {
        deferred.add(new Deferred(request, args.keep()));
    }

    void entryApplied() {
        drain(admit);
    }

    /** Refuses the deferred requests, which must not see a part of the entry. */
    void entryFailed(BiConsumer<Request, Args> refuse) {
        drain(refuse);
    }

    private void drain(BiConsumer<Request, Args> next) {
        inEntry = false;
        while (!deferred.isEmpty()) {
            Deferred one = deferred.remove();
            next.accept(one.request, one.args);
        }
    }
}
