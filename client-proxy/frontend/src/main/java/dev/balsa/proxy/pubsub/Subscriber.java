package dev.balsa.proxy.pubsub;

/** A connection with subscriptions. Called on its event loop. */
public interface Subscriber {
    /** Delivers a message for one of its subscriptions. */
    void deliver(Message message);

    /** Closes the connection after the messages that were delivered, because later ones may be missing. */
    void disconnect();

    /** True if this is the link of a process of an older release, which receives only this node's messages. */
    boolean isFrontend();
}
