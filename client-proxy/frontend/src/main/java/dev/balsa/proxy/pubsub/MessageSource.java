package dev.balsa.proxy.pubsub;

/** Subscribes on other processes to the channels of this process's clients. Called on any thread. */
public interface MessageSource {
    /** For a process whose messages are all published locally. */
    MessageSource NONE = new MessageSource() {
        @Override
        public void wanted(ChannelKind kind, ChannelName name) {}

        @Override
        public void unwanted(ChannelKind kind, ChannelName name) {}

        @Override
        public boolean isEstablished(ChannelKind kind, ChannelName name) {
            return true;
        }

        @Override
        public void whenEstablished(Runnable then) {
            then.run();
        }
    };

    /** Called when the first client subscribes. */
    void wanted(ChannelKind kind, ChannelName name);

    /** Called when the last client unsubscribes. */
    void unwanted(ChannelKind kind, ChannelName name);

    /** Returns whether every other reachable process has confirmed the subscription to {@code name}. */
    boolean isEstablished(ChannelKind kind, ChannelName name);

    /** Runs {@code then} on any thread once all earlier subscriptions are established, or after a short timeout. */
    void whenEstablished(Runnable then);
}
