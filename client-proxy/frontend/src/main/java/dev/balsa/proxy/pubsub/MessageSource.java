package dev.balsa.proxy.pubsub;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.ReplyChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The links of a process to the nodes, as its clients use them. Called on any thread. */
public interface MessageSource {
    /** For a process without links. */
    MessageSource NONE = new MessageSource() {};

    /** Called when the number of local subscribers of a name has changed. */
    default void counted(ChannelKind kind, ChannelName name, int clients) {}

    /** Returns whether there are nodes that must learn of subscriptions. */
    default boolean hasNodes() {
        return false;
    }

    /** Runs {@code then} on any thread once every reachable node knows all earlier counts. */
    default void whenEstablished(Runnable then) {
        then.run();
    }

    /** Returns false if {@link #relay} is unavailable, because the nodes run an older release. */
    default boolean relays() {
        return false;
    }

    /** Publishes a message of a proxy's client through a node. */
    default void relay(Publication message, ReplyChannel client) {
        throw new IllegalStateException("this process has no links");
    }

    /** Sends a proxy's query to all other processes; see {@link Queries#askPeers}. */
    default CompletableFuture<List<byte[]>> ask(Args query, boolean awaited) {
        return CompletableFuture.completedFuture(List.of());
    }
}
