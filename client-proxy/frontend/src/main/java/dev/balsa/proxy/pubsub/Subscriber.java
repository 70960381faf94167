package dev.balsa.proxy.pubsub;

/** A connection with subscriptions. Called on its event loop. */
public interface Subscriber {
    /** Delivers a message for one of its subscriptions. */
    void deliver(Message message);

    /** True if this is another frontend's link, which does not receive messages that came from other processes. */
    boolean isFrontend();
}
