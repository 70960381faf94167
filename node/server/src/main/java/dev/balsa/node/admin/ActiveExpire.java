package dev.balsa.node.admin;

import dev.balsa.node.engine.Expiry;
import java.util.function.Consumer;

/**
 * Controls active expiry on this node. It is off while CLIENT PAUSE blocks writes, and when DEBUG SET-ACTIVE-EXPIRE has
 * disabled it. Thread-safe.
 */
final class ActiveExpire {
    private final Consumer<Expiry> node;
    private boolean wanted = true;
    private boolean paused;

    ActiveExpire(Consumer<Expiry> node) {
        this.node = node;
    }

    synchronized void wanted(boolean on) {
        wanted = on;
        propagate();
    }

    synchronized void paused(boolean on) {
        paused = on;
        propagate();
    }

    private void propagate() {
        node.accept(paused ? Expiry.NEVER : wanted ? Expiry.AT_ONCE : Expiry.WHEN_MET);
    }
}
